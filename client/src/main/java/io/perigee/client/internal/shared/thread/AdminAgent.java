package io.perigee.client.internal.shared.thread;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.Guard;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps one session with each broker for the administrative calls of a client's threads, which are in flight together.
 * An unused session stays for a minute. One that has ended or is silent is replaced, so that the next call connects at
 * once.
 */
public final class AdminAgent implements Agent
{
    private static final long UNUSED_NS = TimeUnit.MINUTES.toNanos(1);
    /** The time in which further callers wait for a new session, and open no other one. */
    private static final long CONNECTING_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SESSIONS_OF_BROKER = 8;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition callEnded = lock.newCondition();
    /** The newest first. */
    private final ArrayDeque<Session> sessions = new ArrayDeque<>();
    private final ClientContext context;
    private final Function<String, Admin> admins;
    private final NanoClock clock;
    private final SharedRunner runner;
    private boolean isClosed;

    /** @param admins opens a session with the broker of a name. */
    public AdminAgent(final ClientContext context, final Function<String, Admin> admins)
    {
        this.context = context;
        this.admins = admins;
        this.clock = context.nanoClock();
        this.runner = new SharedRunner(this, context, () -> false);
    }

    public void close()
    {
        runner.close(() -> {});
    }

    /**
     * Ask a broker, in the caller's thread.
     *
     * @param brokerName empty for any.
     * @throws PerigeeException if the request fails, the thread is interrupted, or the client is closed.
     */
    public <T> T ask(final String brokerName, final Duration timeout, final Function<Admin, T> question)
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new PerigeeException(ErrorCode.INTERRUPTED, "", new InterruptedException());
        }
        if (ClientRuntime.current().mayPollFor(context))
        {
            runner.start();
        }
        final Session session = locked(() -> enter(brokerName));
        try
        {
            return question.apply(session.admin.share(session).timeout(timeout));
        }
        finally
        {
            locked(session::leave);
        }
    }

    @Override
    public int doWork()
    {
        if (lock.tryLock())
        {
            try
            {
                sessions.removeIf(Session::pollUnused);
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
        locked(() ->
        {
            isClosed = true;
            while (sessions.stream().anyMatch((session) -> session.callerCount > 0))
            {
                callEnded.awaitUninterruptibly();
            }
            return sessions.removeIf(Session::pollUnused);
        });
    }

    @Override
    public String roleName()
    {
        return "perigee-admin";
    }

    private Session enter(final String brokerName)
    {
        if (isClosed)
        {
            throw new PerigeeException(ErrorCode.CLIENT_CLOSED, "");
        }
        sessions.removeIf((open) -> brokerName.equals(open.brokerName) && open.pollUnused());
        final List<Session> ofBroker = sessions.stream().filter((open) -> brokerName.equals(open.brokerName)).toList();
        Session session = ofBroker.stream().filter(Session::isUsable).findFirst()
            .orElse(ofBroker.size() < MAX_SESSIONS_OF_BROKER ? null : ofBroker.get(0));
        if (null == session)
        {
            session = new Session(brokerName);
            sessions.addFirst(session);
        }
        session.callerCount++;
        return session;
    }

    private <T> T locked(final Supplier<T> step)
    {
        lock.lock();
        try
        {
            return step.get();
        }
        finally
        {
            lock.unlock();
        }
    }

    private final class Session implements Guard
    {
        private final long openedNs = clock.nanoTime();
        private final String brokerName;
        private final Admin admin;
        private int callerCount;
        private long lastUsedNs;

        Session(final String brokerName)
        {
            this.brokerName = brokerName;
            this.admin = admins.apply(brokerName);
        }

        @Override
        public synchronized <T> T run(final Supplier<T> step)
        {
            return step.get();
        }

        boolean isUsable()
        {
            return callerCount > 0 && clock.nanoTime() - openedNs < CONNECTING_NS || run(admin::isConnected);
        }

        int leave()
        {
            lastUsedNs = clock.nanoTime();
            callEnded.signal();
            return --callerCount;
        }

        /** Returns true if it has closed. */
        boolean pollUnused()
        {
            if (callerCount > 0)
            {
                return false;
            }
            if (isClosed || !admin.isConnected() || clock.nanoTime() - lastUsedNs >= UNUSED_NS)
            {
                admin.close();
                return true;
            }
            admin.poll();
            return false;
        }
    }
}
