package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;

/**
 * The result of running a service over its stored inputs, from the oldest usable snapshot. Nothing is published.
 *
 * @param inputs     that were applied.
 * @param outputs    that agree with the stored ones.
 * @param difference null if all do.
 */
public record Replay(long inputs, long outputs, Difference difference)
{
    /**
     * The first output that differs.
     *
     * @param broker   that has the log.
     * @param logId    of that log.
     * @param position of its input.
     * @param step     position of the progress message that follows the stored output.
     * @param distance in messages from the stored output to that message; 0 if none is stored.
     * @param topic    of the computed output; null if there is none.
     * @param message  the computed output, or null.
     */
    public record Difference(
        String broker, long logId, long position, long step, int distance, String topic, OutgoingMessage message)
    {
    }

    /**
     * Polls in the caller's thread.
     *
     * @param timeout for a time without any progress.
     */
    public static Replay run(final ServiceSetup setup, final Duration timeout)
    {
        long offset = 0;
        PerigeeException gap = null;
        while (true)
        {
            try (Startup startup = Startup.oldest(setup, offset); Replica replica = load(setup, startup, timeout))
            {
                final Replay result = compare(setup, replica, timeout);
                if (null != result)
                {
                    return result;
                }
                offset = startup.manifestOffset() + 1;
                gap = replica.interruption();
            }
            catch (final PerigeeException ex)
            {
                final boolean isDamaged = null != gap && ErrorCode.LOG_DAMAGED == gap.code();
                throw isDamaged && ErrorCode.SNAPSHOT_MISSING == ex.code() ? gap : ex;
            }
        }
    }

    private static Replica load(final ServiceSetup setup, final Startup startup, final Duration timeout)
    {
        final Deadline deadline = new Deadline(setup.context(), timeout);
        while (null == startup.replica())
        {
            deadline.check(startup.fault(), startup.faultDetail());
            deadline.idle(startup.poll(setup.context().nanoClock().nanoTime()));
        }
        startup.close();
        return startup.replica();
    }

    /** Returns null if an input after the snapshot is removed or damaged. */
    private static Replay compare(final ServiceSetup setup, final Replica replica, final Duration timeout)
    {
        final OutputBuffer buffer = replica.state().outputs();
        final long countBefore = buffer.removedCount();
        follow(setup, replica, timeout);

        final Replica.Divergence found = replica.divergence();
        if (null != found)
        {
            final boolean hasOwn = found.position() == buffer.position(buffer.head());
            return new Replay(replica.inputCount(), found.number() - countBefore, new Difference(
                replica.broker, found.logId(), found.position(), found.step(), found.distance(),
                hasOwn ? buffer.topics().get(buffer.topicIndex(buffer.head())) : null,
                hasOwn ? buffer.message(buffer.head()) : null));
        }

        final PerigeeException failure =
            null == replica.interruption() ? replica.state().failure() : replica.interruption();
        if (null != failure && !replica.hasMissedInput())
        {
            throw failure;
        }
        return null == failure ? new Replay(replica.inputCount(), buffer.removedCount() - countBefore, null) : null;
    }

    private static void follow(final ServiceSetup setup, final Replica replica, final Duration timeout)
    {
        Deadline deadline = new Deadline(setup.context(), timeout);
        while (!replica.isCaughtUp() && null == replica.interruption())
        {
            final long positionBefore = replica.readPosition();
            final int workCount = replica.pollInputs(Replica.POLL_LIMIT) + replica.pollProgress();
            if (workCount > 0 || positionBefore != replica.readPosition())
            {
                deadline = new Deadline(setup.context(), timeout);
            }
            else if (null != replica.interruption() || null != replica.state().failure() && replica.isHolding())
            {
                return;
            }
            else
            {
                deadline.check(
                    replica.fault(), "replaying service '" + setup.names().service() + "', " + replica.faultDetail());
                deadline.idle(0);
            }
        }
    }
}
