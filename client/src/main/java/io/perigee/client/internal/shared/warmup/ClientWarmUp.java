package io.perigee.client.internal.shared.warmup;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.WarmUpResult;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.platform.host.CompilerWatch;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * One warm-up of a client, in the calling thread:
 * <ol>
 * <li>Choose the brokers, and create the scratch topic there.</li>
 * <li>Run rounds of traffic until the compilers are quiet, or a limit is reached.</li>
 * <li>Close the traffic. A failure is logged and returned, and never thrown.</li>
 * </ol>
 * It never calls the application's publishers or subscribers, which may belong to other threads. So it ends before the
 * sessions of those that wait for the calling thread expire.
 */
public final class ClientWarmUp
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** The close takes the rest of 5 s on a busy machine. */
    private static final long MAX_NS = TimeUnit.MILLISECONDS.toNanos(4_200);
    private static final String NOT_POLLED =
        "a publisher or subscriber would have lost its session. Poll it just before the call, or from another thread.";
    /** Enough for the code that runs once for a message, even if the compilers seem quiet. */
    private static final int MIN_ROUNDS = 48;
    /** With fewer, the optimizing compiler has not even started on that code. */
    private static final long MIN_MESSAGES = 5_000;
    /** No round starts after so many messages, which stay in the broker's log. */
    private static final long MAX_MESSAGES = 150_000;

    private final List<WarmUpTraffic> traffics = new ArrayList<>();
    private final ClientContext context;
    private final LongSupplier idleNs;
    private final WarmUpTime time;
    /** Why a part was skipped; empty if none was. */
    private String reason = "";

    /** Opens the traffic of a warm-up. */
    public interface Opener
    {
        /** Add traffic for these brokers to the list, which the warm-up closes. */
        void open(List<String> brokers, WarmUpTime time, List<WarmUpTraffic> traffics);
    }

    /** @param context of the application's client. */
    public ClientWarmUp(final ClientContext context)
    {
        this.context = context;
        idleNs = context.monitor().watchIdleObjects(context.sessionTimeoutNs());
        time = new WarmUpTime(context.nanoClock(), this::limitNs, context.monitor()::isClosed);
    }

    /**
     * @param ownAdmin      of the application's client, which finds its topics in their namespace.
     * @param scratchAdmins open an admin for a broker's name, without a namespace.
     */
    public WarmUpResult run(
        final OpenedKinds kinds, final Admin ownAdmin, final Function<String, Admin> scratchAdmins, final Opener opener)
    {
        // The guard keeps a close of the client from releasing the transport under the traffic.
        final CallGuard guard = new CallGuard(context.monitor());
        final long outer = guard.enter();
        try (ownAdmin)
        {
            if (time.isOver())
            {
                reason = NOT_POLLED;
            }
            else
            {
                final CompilerWatch compilers = ClientRuntime.current().prepareCompilers();
                final List<String> brokers =
                    choose(kinds.brokers(ownAdmin, context.transport()::mayShareClock, time), scratchAdmins);
                if (!brokers.isEmpty())
                {
                    opener.open(brokers, time, traffics);
                    runRounds(compilers);
                }
            }
        }
        catch (final RuntimeException ex)
        {
            reason = ex instanceof PerigeeException failure ? failure.describe() : String.valueOf(ex.getMessage());
        }
        finally
        {
            CloseHelper.quietCloseAll(traffics);
            guard.close();
            guard.leave(outer);
        }

        return result();
    }

    /** The first broker of each group that accepts scratch messages. */
    private List<String> choose(final List<List<String>> groups, final Function<String, Admin> admins)
    {
        if (groups.isEmpty())
        {
            throw new PerigeeException(ErrorCode.NO_BROKER, "");
        }
        // A broker that does not answer leaves time for the others.
        final int parts = 1 == groups.stream().mapToInt(List::size).sum() ? 1 : 4;
        final List<String> chosen = groups.stream().flatMap((group) -> group.stream().distinct()
            .limit(parts).filter((broker) -> tryUseTopic(admins, broker, parts)).findFirst().stream()).toList();
        reason = chosen.size() == groups.size() ? "" : reason;
        return chosen;
    }

    /** @param parts of the remaining time, of which the broker gets one. */
    private boolean tryUseTopic(final Function<String, Admin> admins, final String broker, final int parts)
    {
        try (Admin admin = admins.apply(broker))
        {
            final TopicInfo topic =
                admin.timeout(time.remaining().dividedBy(parts)).useTopic(SystemTopics.warmUp(broker));
            if (!Permission.isWritable(topic.permission()))
            {
                throw new PerigeeException(ErrorCode.BROKER_DRAINED, broker);
            }
            return true;
        }
        catch (final PerigeeException ex)
        {
            reason = ex.describe();
            return false;
        }
    }

    /** @param compilers null in a simulation. */
    private void runRounds(final CompilerWatch compilers)
    {
        final int minRounds = null == compilers ? traffics.size() : MIN_ROUNDS;
        int count = 0;
        while (storedCount() < MAX_MESSAGES && !time.isOver() &&
            (null != compilers && compilers.areBusy() || count < minRounds))
        {
            traffics.get(count % traffics.size()).round(count / traffics.size());
            count++;
        }
        if (count < minRounds && storedCount() < MIN_MESSAGES)
        {
            reason = "only " + storedCount() + " messages have passed in " + time.elapsed().toMillis() +
                " ms. Check the broker's disk, the network and the load of this machine.";
        }
    }

    /** A quarter of the session timeout is left for the age of the last keep-alive, the close, and the next poll. */
    private long limitNs()
    {
        final long longestIdleNs = idleNs.getAsLong();
        return 0 == longestIdleNs ? MAX_NS : Math.min(MAX_NS, context.sessionTimeoutNs() / 4 * 3 - longestIdleNs);
    }

    private long storedCount()
    {
        return traffics.stream().mapToLong(WarmUpTraffic::storedCount).sum();
    }

    private WarmUpResult result()
    {
        String cause = reason;
        if (time.isCancelled())
        {
            cause = "it was interrupted, or its client was closed.";
        }
        else if (!reason.isEmpty() && time.isOver() && limitNs() < MAX_NS / 2)
        {
            cause = NOT_POLLED;
        }
        final String skipped = cause.isEmpty() ? "" :
            "The warm-up " + (0 == storedCount() ? "has not run" : "is incomplete") +
            ", so the first messages are slower: " + cause;
        if (!skipped.isEmpty())
        {
            LOGGER.log(System.Logger.Level.WARNING, skipped);
        }
        return new WarmUpResult(storedCount(), time.elapsed(), skipped);
    }
}
