package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Derivation;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Processor;
import io.perigee.client.ProcessorListener;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.StepHandler;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A member of a group with a {@link Processor} at each broker. Its handler throws now and then. */
final class Processing extends Workload
{
    private static final String GROUP = "processor";
    private static final String OUTPUT = "fills";
    private static final RuntimeException FAILURE = new IllegalStateException("the handler fails");

    private final Selection selection;
    private final Derivation derivation;

    private Processing(final World world, final Selection selection, final Derivation derivation)
    {
        super(world);
        this.selection = selection;
        this.derivation = derivation;
    }

    static List<Workload> group(final World world)
    {
        final Selection selection = world.any(List.of(Selection.ALL, Selection.ALL, Selection.TAGS, Selection.SQL));
        final Derivation derivation = new Derivation(world.checker.group(GROUP, World.ORDERS, selection), OUTPUT);
        world.operator.requireTopic(OUTPUT, Derivation.OUTPUTS);
        world.cluster.foundWithSteps();
        return Feature.members(world, () -> new Processing(world, selection, derivation));
    }

    /** The outputs of three inputs must fit the limit that the smallest segments allow. */
    static int outputLength(final RandomGenerator random)
    {
        return random.nextInt(Long.BYTES, 0 == random.nextInt(5) ? 200 : 40);
    }

    @Override
    public Stream<Violation> debts()
    {
        return derivation.debts();
    }

    @Override
    void open()
    {
        final PerigeeClient client = process.connect();
        for (final String broker : world.cluster.brokers)
        {
            final Member member = new Member(client, broker);
            process.poll(member::poll);
            process.onExit(member.processor::close);
        }
    }

    private final class Member implements StepHandler, ProcessorListener, SubscriptionListener
    {
        private final String broker;
        private final Processor processor;
        private final PublishedTopic output;
        /** By queue and offset, the outputs whose outcome was not reported yet. */
        private final Map<Integer, TreeMap<Long, List<Sent>>> open = new HashMap<>();

        Member(final PerigeeClient client, final String broker)
        {
            this.broker = broker;
            processor = client.addProcessor(
                selection.apply(new Subscription().topic(World.ORDERS)).broker(broker).group(GROUP).listener(this),
                this);
            output = processor.addTopic(OUTPUT);
        }

        @Override
        public void onMessage(final RecordView input, final Step step)
        {
            final Place place = new Place(broker, World.ORDERS, input.queueId());
            final long offset = input.queueOffset();
            final List<Sent> outputs =
                derivation.onInput(process.name, checker.sends.identify(input), place, offset, outputLength(random));
            outputs.forEach((sent) -> step.send(output, Messages.outgoing(sent)));
            if (0 == random.nextInt(30))
            {
                derivation.onFailed(outputs);
                throw FAILURE;
            }
            checker.require(null == open(place.queueId()).put(offset, outputs), Verdict.DOUBLED,
                () -> process.name + " has got " + place + "#" + offset + " again without a rewind");
        }

        @Override
        public void onStored(final String topic, final int queueId, final long nextOffset)
        {
            final Map<Long, List<Sent>> stored = open(queueId).headMap(nextOffset);
            progress += stored.size();
            stored.values().forEach(derivation::onStored);
            stored.clear();
        }

        @Override
        public void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
        {
            world.note(() -> process.name + " rewinds queue " + queueId + " to " + queueOffset + ": " + reason);
            open.remove(queueId);
        }

        @Override
        public void onQueueAcquired(final String topic, final int queueId)
        {
            open.remove(queueId);
        }

        @Override
        public void onDisconnected(final ErrorCode code, final String explanation)
        {
            world.note(() -> process.name + " is disconnected from " + broker + ": " + code + " " + explanation);
        }

        int poll()
        {
            try
            {
                return processor.poll(this, random.nextInt(1, 16));
            }
            catch (final PerigeeException refusal)
            {
                checker.onRefused(process.name, refusal.code());
            }
            catch (final IllegalStateException ex)
            {
                if (FAILURE != ex)
                {
                    throw ex;
                }
            }
            return 1;
        }

        private TreeMap<Long, List<Sent>> open(final int queueId)
        {
            return open.computeIfAbsent(queueId, (key) -> new TreeMap<>());
        }
    }
}
