package io.perigee.client.internal.shared;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Logs the errors of one polled object that no handler of the application takes: one line for each cause, which is a
 * code and a subject such as a topic. The object's thread only queues the line for the {@link ClientMonitor}, and
 * allocates nothing for a known cause.
 * <pre>{@code
 * if (reporter.isNew(code, topic)) { reporter.log(code, "queue " + queueId + " of '" + topic + "'"); }
 * }</pre>
 */
public final class FaultReporter
{
    /** Logs nothing, for objects whose owner reports their errors. */
    public static final FaultReporter NONE = new FaultReporter(null, "");
    static final int MAX_CAUSES = 64;
    /** A cause that has not occurred for this many checks is new again. */
    static final long FORGET_CHECKS = TimeUnit.MINUTES.toNanos(5) / ClientMonitor.CHECK_INTERVAL_NS;

    /** Failovers and the creation of topics cause shorter faults. */
    private static final long LASTING_CHECKS = TimeUnit.SECONDS.toNanos(2) / ClientMonitor.CHECK_INTERVAL_NS;

    private final ClientMonitor monitor;
    private final String name;
    private final List<Cause> causes = new ArrayList<>();
    private Supplier<ErrorCode> fault;
    private Supplier<String> faultDetail;
    private int sampledCheck;
    private int healthyCheck;
    private boolean isFaulty;
    private boolean isFull;

    private FaultReporter(final ClientMonitor monitor, final String name)
    {
        this.monitor = monitor;
        this.name = name;
    }

    /** @param name starts each line, such as "publisher of 'orders'". */
    public static FaultReporter of(final ClientContext context, final String name)
    {
        return context.get(ClientContext.LOGS_FAULTS) ? new FaultReporter(context.monitor(), name) : NONE;
    }

    /** Whether a listener leaves all methods of a name to the defaults of its interface. */
    public static <T> boolean ignores(final Class<T> type, final T listener, final String method)
    {
        return List.of(listener.getClass().getMethods()).stream()
            .noneMatch((it) -> method.equals(it.getName()) && type != it.getDeclaringClass());
    }

    /** Let {@link #poll()} log a lasting fault of the object. */
    public FaultReporter sample(final Supplier<ErrorCode> code, final Supplier<String> detail)
    {
        if (NONE != this)
        {
            fault = code;
            faultDetail = detail;
        }
        return this;
    }

    /** Each poll of the object calls this. It reads the fault once for each check of the monitor. */
    public void poll()
    {
        if (null != fault && sampledCheck != monitor.checkCount())
        {
            sampleFault();
        }
    }

    /** Note a cause, and return whether it needs a line. A noted code is not logged again as a lasting fault. */
    public boolean isNew(final ErrorCode code, final String subject)
    {
        if (NONE == this || refresh(code, subject))
        {
            return false;
        }

        final boolean wasFull = isFull;
        isFull = causes.size() >= MAX_CAUSES;
        if (isFull && !wasFull)
        {
            warn("it has more than " + MAX_CAUSES + " causes of errors, and further ones are not logged");
        }
        return !isFull && causes.add(new Cause(code, subject, monitor.checkCount()));
    }

    /** Queue a line with the code's sentence, a detail that may be empty, and the fix. */
    public void log(final ErrorCode code, final String detail)
    {
        log(code, detail, null);
    }

    /** Queue a line that has no code. */
    public void warn(final String text)
    {
        warn(text, null);
    }

    /** Write the queued lines in the calling thread. Only methods that may block call this. */
    public void flush()
    {
        if (NONE != this)
        {
            monitor.flush();
        }
    }

    /** Any thread. */
    void log(final ErrorCode code, final String detail, final Throwable stack)
    {
        if (NONE != this)
        {
            warn(new PerigeeException(code, detail).describe(), stack);
        }
    }

    /** Any thread. */
    void warn(final String text, final Throwable stack)
    {
        if (NONE != this)
        {
            monitor.log(name + ": " + text, stack);
        }
    }

    private void sampleFault()
    {
        final ErrorCode code = fault.get();
        sampledCheck = monitor.checkCount();
        healthyCheck = isFaulty ? healthyCheck : sampledCheck - 1;
        // These two codes appear only after their cause has lasted. That time does not count for the next fault, which
        // is often the short reconnect that ends the outage.
        final boolean isStale = ErrorCode.REPLICA_STALE == code || ErrorCode.CONNECTION_SILENT == code;
        isFaulty = ErrorCode.OK != code && !isStale;
        final boolean hasLasted = isStale || isFaulty && sampledCheck - healthyCheck >= LASTING_CHECKS;
        if (hasLasted && !refresh(code, null) && isNew(code, ""))
        {
            log(code, faultDetail.get());
        }
    }

    /** Forget old causes, and return whether this one is known. A subject of null matches any. */
    private boolean refresh(final ErrorCode code, final String subject)
    {
        final int check = monitor.checkCount();
        for (int i = causes.size() - 1; i >= 0; i--)
        {
            final Cause cause = causes.get(i);
            if (check - cause.lastCheck >= FORGET_CHECKS)
            {
                causes.remove(i);
            }
            else if (code == cause.code && (null == subject || subject.equals(cause.subject)))
            {
                cause.lastCheck = check;
                return true;
            }
        }
        return false;
    }

    private static final class Cause
    {
        private final ErrorCode code;
        private final String subject;
        private int lastCheck;

        Cause(final ErrorCode code, final String subject, final int check)
        {
            this.code = code;
            this.subject = subject;
            this.lastCheck = check;
        }
    }
}
