package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Derivation;
import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.ProgramFailure;
import io.perigee.broker.everything.world.World;
import io.perigee.client.FailedInput;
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
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A member of a group with a {@link Processor} at each broker. Its handler throws now and then. */
final class Processing extends Workload
{
    private static final Predicate<String> NAMES_BROKERS = Obstacle.naming("b\\d.*b\\d");

    private final StepGroup group;
    private final Derivation derivation;

    private Processing(final World world, final StepGroup group)
    {
        super(world);
        this.group = group;
        derivation = group.derivation;
    }

    static List<Workload> group(final World world)
    {
        return new StepGroup(world, new Program(world, "processor"), "fills").create(Processing::new);
    }

    static List<Workload> oddGroup(final World world)
    {
        return new StepGroup(world, new Program(world, "odd_processor", Trait.values()), "bookings")
            .create(Processing::new);
    }

    @Override
    public int trips()
    {
        return 2 * super.trips();
    }

    @Override
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        return group.unprocessed(queues);
    }

    @Override
    void open()
    {
        derivation.reading.addReports(process.reports);
        final PerigeeClient client = process.connect();
        final boolean namesBrokers = Trait.NO_BROKER != program.trait();
        for (final String broker : namesBrokers ? nameBrokers() : List.of(""))
        {
            final Member member = new Member(client, broker);
            process.poll(member::poll);
            process.onExit(member.processor::close);
        }
    }

    private final class Member implements StepHandler, ProcessorListener, SubscriptionListener
    {
        private final Application life = process;
        private final String broker;
        private final boolean hasListeners = program.isPlain() || random.nextBoolean();
        private final boolean skips = program.trait().hasBadCall() && 0 == random.nextInt(3);
        private final Processor processor;
        private final PublishedTopic output;
        /** The input of the last call. */
        private String lastInput;
        private Sent badInput;
        /** By queue and offset, the outputs whose outcome was not reported yet. */
        private final Map<Integer, TreeMap<Long, List<Sent>>> open = new HashMap<>();

        Member(final PerigeeClient client, final String broker)
        {
            this.broker = broker;
            final Subscription inputs =
                group.selection.apply(new Subscription().topic(World.ORDERS)).broker(broker).group(program.name);
            processor = hasListeners ? client.addProcessor(inputs.listener(this), this) : client.addProcessor(inputs);
            output = processor.addTopic(group.output);
            if (Trait.KEYED == program.trait())
            {
                processor.addTopic(ValueProducing.TOPIC);
            }
            else if (Trait.NO_TOPIC == program.trait())
            {
                processor.addTopic(Program.MISSING_TOPIC);
                program.onObstacle("its start", Obstacle.naming(Program.MISSING_TOPIC), (place) -> true);
            }
        }

        @Override
        public void onMessage(final RecordView input, final Step step)
        {
            final Place place = new Place(processor.broker().name(), World.ORDERS, input.queueId());
            final long offset = input.queueOffset();
            final Sent sent = checker.sends.identifyInput(input);
            lastInput = place + "#" + offset;
            // A stuck call holds the only thread of its processor.
            if (program.affects(sent, place, offset, (other) ->
                Trait.STUCK == program.trait() ? place.broker().equals(other.broker()) : place.equals(other)))
            {
                badInput = sent;
                program.delayOrThrow(life);
                program.addWrongOutputs(group.output, (topic, queueId, body) ->
                    step.send(processor.addTopic(topic), queueId, new UnsafeBuffer(body), 0, body.length));
            }
            final List<Sent> outputs = group.outputs(life, sent, place, offset);
            outputs.forEach((each) -> step.send(output,
                Trait.FORWARDS == program.trait() ? Messages.forwarded(each, input) : Messages.outgoing(each)));
            if (Trait.KEYED == program.trait())
            {
                step.send(processor.addTopic(ValueProducing.TOPIC),
                    Messages.outgoing(group.keyedOutput(life, sent)).queueByKey());
            }
            if (program.isPlain() && !world.isCalm && 0 == random.nextInt(30))
            {
                derivation.onFailed(outputs);
                throw new ProgramFailure();
            }
            progress += hasListeners ? 0 : 1;
            checker.require(null == open(place.queueId()).put(offset, outputs) || !hasListeners, Verdict.DOUBLED,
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
            life.report("disconnected from " + broker + ": " + code + " " + explanation);
        }

        @Override
        public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String text)
        {
            life.report(new Place(broker, topic, queueId) + " is refused: " + code + " " + text);
        }

        int poll()
        {
            if (Trait.NO_BROKER == program.trait() && world.cluster.brokers.size() > 1)
            {
                program.onObstacle("a second broker",
                    (report) -> ErrorCode.BROKER_NOT_NAMED == processor.fault() && NAMES_BROKERS.test(report),
                    (place) -> true);
            }
            try
            {
                if (skips && null != badInput)
                {
                    processor.failedInputs().stream().filter((input) -> input.attempts() > 1).forEach(this::skip);
                }
                return processor.poll(this, program.isPlain() ? random.nextInt(1, 16) : 64);
            }
            catch (final PerigeeException refusal)
            {
                if (!program.explainsRefusals())
                {
                    checker.onRefused(life.name, refusal.code());
                }
                program.onThrown(life, refusal.getMessage());
            }
            catch (final ProgramFailure ex)
            {
                program.onThrown(life, "its own exception at " + lastInput);
            }
            return 1;
        }

        private void skip(final FailedInput input)
        {
            if (random.nextBoolean() ? processor.skip(input) : processor.deadLetter(input))
            {
                world.note(() -> life.name + " skips " + input);
                derivation.onSkipped(badInput);
            }
        }

        private TreeMap<Long, List<Sent>> open(final int queueId)
        {
            return open.computeIfAbsent(queueId, (key) -> new TreeMap<>());
        }
    }
}
