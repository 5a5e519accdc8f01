package io.perigee.server.command;

import io.perigee.client.Bookmark;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.relay.RelayStatus;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Terminal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Polls a relay for the command {@code relay}, and prints what changes.
 */
final class RelayRun
{
    /** A fault that passes sooner, as in an election, is not logged. */
    private static final long LASTING_NS = SECONDS.toNanos(2);
    /** The longest wait of a reset for a broker. */
    private static final long RESET_WAIT_NS = SECONDS.toNanos(10);
    /** Bookmarks and a takeover are late by up to this part of the takeover time. */
    private static final int SLEEPS_PER_TAKEOVER = 100;

    private final ReadWaiter waiter;
    private final Terminal terminal;
    private final Relay relay;
    private final RelayStatus status;
    private final OtherSources otherSources;
    private long healthyNs = System.nanoTime();
    private RelayStatus.Role loggedRole = RelayStatus.Role.WAITING;
    private RelayFault loggedFault;
    private RelayFault loggedSource;
    private String loggedNotice;

    RelayRun(final Terminal terminal, final RelaySetup setup, final Relay relay, final OtherSources otherSources)
    {
        waiter = new ReadWaiter(setup.source(), setup.takeoverNs() / SLEEPS_PER_TAKEOVER);
        this.otherSources = otherSources;
        this.terminal = terminal;
        this.relay = relay;
        status = relay.status();
    }

    /** Copy until a signal requests the shutdown, or the options turn out to be wrong. */
    void copy()
    {
        while (!terminal.shutdownSignal().isRequested())
        {
            waiter.idle(relay.poll(), relay.isAtRest());
            final RelayFault fault = status.fault();
            final RelayStatus.Role role = status.role();
            otherSources.poll();
            logOtherSource();
            logNotice();
            if (null != fault && ErrorCode.CONFIGURATION_INVALID == fault.code())
            {
                throw new CommandException(fault.code(), fault.cause(), fault.fix());
            }
            if (null != fault && faultNs() >= LASTING_NS && !fault.equals(loggedFault))
            {
                log("waiting: " + fault);
                loggedFault = fault;
                loggedRole = RelayStatus.Role.WAITING;
            }
            else if (null == fault)
            {
                healthyNs = System.nanoTime();
                if (role != loggedRole && RelayStatus.Role.WAITING != role)
                {
                    log(role.name().toLowerCase(Locale.ROOT));
                    loggedRole = role;
                    loggedFault = null;
                }
            }
        }
        log("stopped after " + status.copiedCount() + " copies");
    }

    /** Store the bookmark of a reset, and return it. */
    Bookmark reset()
    {
        while (!relay.isEnded() && faultNs() < RESET_WAIT_NS && !terminal.shutdownSignal().isRequested())
        {
            waiter.idle(relay.poll(), false);
            healthyNs = null == status.fault() ? System.nanoTime() : healthyNs;
        }
        if (null != relay.resetBookmark())
        {
            return relay.resetBookmark();
        }
        final RelayFault fault = status.fault();
        throw null == fault ? new CommandException(ErrorCode.INTERRUPTED, "the reset was interrupted") :
            new CommandException(fault.code(), fault.cause(), fault.fix());
    }

    /** The answer of {@code /health}: null if the instance copies or stands by. */
    String problem()
    {
        final RelayFault fault = status.fault();
        if (null != fault)
        {
            return "waiting: " + fault;
        }
        final RelayFault otherSource = otherSources.fault();
        if (null != otherSource)
        {
            return "incomplete: " + otherSource;
        }
        return RelayStatus.Role.WAITING == status.role() ? "starting" : null;
    }

    boolean hasFault()
    {
        return null != status.fault() || null != otherSources.fault();
    }

    private void logOtherSource()
    {
        final RelayFault fault = otherSources.fault();
        if (null != fault && !fault.equals(loggedSource))
        {
            log("incomplete: " + fault);
        }
        loggedSource = fault;
    }

    private void logNotice()
    {
        final String notice = status.notice();
        if (null != notice && !notice.equals(loggedNotice))
        {
            log(notice);
            loggedNotice = notice;
        }
    }

    private long faultNs()
    {
        return System.nanoTime() - healthyNs;
    }

    private void log(final String text)
    {
        terminal.err().println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }
}
