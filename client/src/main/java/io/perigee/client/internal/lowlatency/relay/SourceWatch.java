package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Admin;
import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.admin.ReplicaCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;

import java.util.ArrayDeque;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

/** Queries the end and the retention of the source's log, whatever the relay does. That needs the right monitor. */
final class SourceWatch implements AutoCloseable
{
    private static final long INTERVAL_NS = SECONDS.toNanos(1);
    /** The source counts a refusal in its audit log, so a refused query is repeated rarely. */
    private static final long REFUSED_INTERVAL_NS = MINUTES.toNanos(5);
    /** The rate of the log is its mean over so many answers. */
    private static final int SAMPLES = 60;

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final RelayStatus status;
    private final CallSession session;
    private PendingCall<Admin.Replica> call;
    private long nextQueryNs;

    private record Sample(long timeNs, long endPosition)
    {
    }

    SourceWatch(final RelaySetup setup, final RelayStatus status, final long nowNs)
    {
        this.status = status;
        session = new CallSession(setup.source(), setup.sourceBroker(), Connection.ANY_REPLICA, () -> {}, (it) -> {});
        nextQueryNs = nowNs;
    }

    void poll(final long nowNs)
    {
        if (null == call && nowNs - nextQueryNs >= 0)
        {
            call = session.connection().calls()
                .start(() -> ReplicaCalls.replica(ReplicaAction.QUERY, 0), Retry.NEVER, 0, 0);
        }
        session.poll(nowNs);
        if (null != call && call.isDone())
        {
            final Result<Admin.Replica> result = call.result();
            call = null;
            nextQueryNs = nowNs + (ErrorCode.ACCESS_DENIED == result.status() ? REFUSED_INTERVAL_NS : INTERVAL_NS);
            if (ErrorCode.ACCESS_DENIED == result.status())
            {
                status.onNotice("the time until retention passes the bookmark is reported as 0, because the source " +
                    "does not grant the right monitor");
            }
            else if (result.isOk() && null != result.value().storage())
            {
                onAnswer(result.value(), nowNs);
            }
        }
    }

    /** The reason why a standby could not continue a bookmark; null if there is none. */
    RelayFault faultOfStandby(final RelaySetup setup, final long logId)
    {
        final Connection source = session.connection();
        if (!source.session().isOpen())
        {
            return RelayFault.atSource(setup, source.fault(), source.explanation());
        }
        return logId == source.session().handshake().logId() ? null :
            RelayFault.atSource(setup, ErrorCode.BOOKMARK_OF_OTHER_LOG, "the active instance reads another source")
            .withFix("Give each source's relay its own --name.");
    }

    @Override
    public void close()
    {
        session.connection().close();
    }

    private void onAnswer(final Admin.Replica replica, final long nowNs)
    {
        final long endPosition = replica.dispatchPosition();
        samples.add(new Sample(nowNs, endPosition));
        final Sample first = samples.size() > SAMPLES ? samples.remove() : samples.element();
        final long growth = Math.max(0, endPosition - first.endPosition);
        final long rate = (long)(1e9 * growth / Math.max(1, nowNs - first.timeNs));
        status.onSource(new RelayStatus.SourceLog(
            endPosition, rate, replica.storage().retentionTimeMs(), replica.storage().retentionLengthBytes()));
    }
}
