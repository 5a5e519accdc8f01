package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The relay of one topic, without a standby and without an operator. It must copy each message that was sent to that
 * topic, unless a loss of data stops it. {@link Relaying} checks order, fields and resets.
 */
class TopicRelaying extends Workload implements BrokerLog.Tap
{
    private static final Set<ErrorCode> AFTER_LOSS = Set.of(ErrorCode.BOOKMARK_EXPIRED, ErrorCode.BOOKMARK_LOST,
        ErrorCode.BOOKMARK_OF_OTHER_LOG, ErrorCode.TOPIC_DELETED, ErrorCode.LOG_DAMAGED, ErrorCode.RELAY_RESET_NEEDED,
        ErrorCode.CONDITION_FAILED);

    final BrokerLog source;
    final BrokerLog target;
    final RelaySetup.Topic topic;

    private Relay relay;
    private boolean hasBookmark;

    TopicRelaying(final World world, final String source, final String target, final RelaySetup.Topic topic)
    {
        super(world);
        this.source = checker.log(source);
        this.target = checker.log(target);
        this.topic = topic;
        this.target.taps.add(this);
    }

    @Override
    public boolean onMessage(final String topicName, final RecordView message, final long position)
    {
        final boolean isBookmark = topicName.equals(topic.source() + RelaySetup.BOOKMARK_SUFFIX);
        hasBookmark |= isBookmark;
        return isBookmark;
    }

    @Override
    public void onTakenBack(final long position)
    {
    }

    @Override
    public Stream<Violation> debts()
    {
        if (isStoppedByLoss())
        {
            return Stream.empty();
        }
        final List<Sent> copies = messages(target, topic.target()).map((copy) -> copy.sent).toList();
        return messages(source, topic.source())
            .filter((each) -> topic.source().equals(each.sent.topic) && !each.isGone() && !copies.contains(each.sent))
            .map((each) -> new Violation(Verdict.UNREAD, process.name + " is " + relay.status().role() + " with " +
            relay.status().fault() + " before " + each.sent));
    }

    @Override
    public int trips()
    {
        return 2;
    }

    /** A copy that the target has refused is not timed, because the relay first adds a queue or raises a limit. */
    @Override
    public Stream<String> pending()
    {
        return null == relay || null == relay.status().fault() ? super.pending() : Stream.empty();
    }

    @Override
    void open()
    {
        final Relay own = new Relay(new RelaySetup(topic.source(), process.connect().context(), source.broker,
            process.connect().context(), target.broker, List.of(topic), false, SECONDS.toNanos(1)), null);
        relay = own;
        process.onExit(own::close);
        process.poll(() ->
        {
            progress += own.status().copiedCount() > 0 ? 1 : 0;
            return own.poll();
        });
    }

    /** Whether messages at its target can no longer keep it from starting. */
    boolean hasStarted()
    {
        return hasBookmark || isStoppedByLoss();
    }

    boolean mayLackData()
    {
        return source.takeBackCount + target.takeBackCount + source.startPosition > 0 ||
            world.cluster.set.replicas.stream().anyMatch((replica) -> replica.hasBadDisk);
    }

    private boolean isStoppedByLoss()
    {
        final RelayFault fault = null == relay ? null : relay.status().fault();
        return null != fault && AFTER_LOSS.contains(fault.code()) && mayLackData();
    }

    private static Stream<Stored> messages(final BrokerLog log, final String topicName)
    {
        return IntStream.range(0, World.QUEUES).boxed().flatMap((queueId) -> log.queue(topicName, queueId).stream());
    }
}
