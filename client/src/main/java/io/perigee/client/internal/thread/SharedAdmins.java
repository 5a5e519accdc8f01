package io.perigee.client.internal.thread;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The sessions for the administrative requests of a client: one for each broker, in which the callers take turns. A
 * caller that has waited for long opens a further one. The agent keeps unused sessions alive for a minute. A session
 * that has ended or is silent is dropped, so that the next request connects at once.
 */
public final class SharedAdmins implements Agent
{
    private static final long UNUSED_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_SESSIONS_OF_BROKER = 8;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition noCalls = lock.newCondition();
    private final Map<String, Broker> brokers = new HashMap<>();
    private final PerigeeClient client;
    private final NanoClock clock;
    private final SharedRunner runner;
    private boolean isClosed;

    private SharedAdmins(final PerigeeClient client)
    {
        this.client = client;
        this.clock = client.context().nanoClock();
        this.runner = new SharedRunner(this, client.context(), () -> false);
        client.onClose(() -> runner.close(() -> {}));
    }

    /** Those of a client, which close with it. */
    public static SharedAdmins of(final PerigeeClient client)
    {
        return client.part(SharedAdmins.class, SharedAdmins::new);
    }

    /**
     * Ask a broker, in the caller's thread.
     *
     * @param brokerName empty for any.
     * @throws PerigeeException if the request fails, the thread is interrupted, or the client is closed.
     */
    public <T> T ask(final String brokerName, final long timeoutNs, final Function<Admin, T> question)
    {
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        if (ClientRuntime.current().mayPollFor(client.context()))
        {
            runner.start();
        }
        final Turn turn = awaitTurn(brokerName, deadlineNs);
        try
        {
            if (null == turn.admin || !turn.admin.isConnected())
            {
                CloseHelper.close(turn.admin);
                turn.admin = client.admin(brokerName);
            }
            return question.apply(turn.admin.timeout(Duration.ofNanos(Math.max(0, deadlineNs - clock.nanoTime()))));
        }
        finally
        {
            end(turn);
        }
    }

    @Override
    public int doWork()
    {
        if (lock.tryLock())
        {
            try
            {
                final long nowNs = clock.nanoTime();
                brokers.values().removeIf((broker) -> broker.pollUnused(nowNs));
            }
            finally
            {
                lock.unlock();
            }
        }
        return 0;
    }

    /** Waits for the running calls, which their timeouts bound: they use memory of the transport. */
    @Override
    public void onClose()
    {
        lock.lock();
        try
        {
            isClosed = true;
            brokers.values().forEach((broker) -> broker.waiting.forEach((turn) -> turn.granted.signal()));
            while (brokers.values().stream().anyMatch((broker) -> broker.callCount > 0))
            {
                noCalls.awaitUninterruptibly();
            }
            brokers.values().forEach((broker) -> broker.unused.forEach(Admin::close));
            brokers.clear();
        }
        finally
        {
            lock.unlock();
        }
    }

    @Override
    public String roleName()
    {
        return "perigee-admin";
    }

    private Turn awaitTurn(final String brokerName, final long deadlineNs)
    {
        lock.lock();
        final Broker broker = brokers.computeIfAbsent(brokerName, (name) -> new Broker());
        final Turn turn = new Turn(broker);
        try
        {
            if (Thread.interrupted())
            {
                throw new InterruptedException();
            }
            broker.waiting.add(turn);
            final long startNs = clock.nanoTime();
            while (!turn.isGranted)
            {
                await(turn, startNs, deadlineNs);
            }
            return turn;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            if (turn.isGranted)
            {
                return turn;
            }
            throw new PerigeeException(ErrorCode.INTERRUPTED, "", ex);
        }
        finally
        {
            broker.waiting.remove(turn);
            lock.unlock();
        }
    }

    private void await(final Turn turn, final long startNs, final long deadlineNs) throws InterruptedException
    {
        final Broker broker = turn.broker;
        final long nowNs = clock.nanoTime();
        if (isClosed)
        {
            throw new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "the client was shut down");
        }
        if (0 == broker.callCount || !broker.unused.isEmpty() ||
            nowNs - startNs >= PATIENCE_NS && broker.callCount < MAX_SESSIONS_OF_BROKER)
        {
            broker.callCount++;
            turn.grant(broker.unused.pollLast());
        }
        else if (nowNs - deadlineNs >= 0)
        {
            throw new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "earlier requests still wait for their answers");
        }
        else
        {
            ClientRuntime.current().awaitNanos(turn.granted, Math.min(PATIENCE_NS, deadlineNs - nowNs));
        }
    }

    /** Hand the session to the caller that has waited longest. */
    private void end(final Turn turn)
    {
        final Broker broker = turn.broker;
        lock.lock();
        try
        {
            broker.lastUsedNs = clock.nanoTime();
            if (!isClosed && !broker.waiting.isEmpty())
            {
                broker.waiting.remove().grant(turn.admin);
                return;
            }
            broker.callCount--;
            noCalls.signal();
            if (null != turn.admin)
            {
                broker.unused.add(turn.admin);
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    private static final class Broker
    {
        private final ArrayDeque<Admin> unused = new ArrayDeque<>();
        private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
        private int callCount;
        private long lastUsedNs;

        /** Returns true if nothing is left. */
        boolean pollUnused(final long nowNs)
        {
            for (int i = unused.size(); i > 0; i--)
            {
                final Admin admin = unused.remove();
                if (admin.isConnected() && nowNs - lastUsedNs < UNUSED_NS)
                {
                    unused.add(admin);
                    admin.poll();
                }
                else
                {
                    admin.close();
                }
            }
            return 0 == callCount && unused.isEmpty() && waiting.isEmpty();
        }
    }

    /** One call's right to a session. */
    private final class Turn
    {
        private final Condition granted = lock.newCondition();
        private final Broker broker;
        private boolean isGranted;
        /** Null if the caller has to open one. */
        private Admin admin;

        Turn(final Broker broker)
        {
            this.broker = broker;
        }

        void grant(final Admin available)
        {
            admin = available;
            isGranted = true;
            granted.signal();
        }
    }
}
