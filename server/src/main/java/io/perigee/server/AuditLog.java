package io.perigee.server;

import io.perigee.broker.config.AuditEvent;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.EpochClock;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes a line for each administrative change, and for refusals up to a limit for each principal and code. A flood
 * therefore hides neither changes nor the refusals of others. Thread-safe, and not for hot threads.
 */
public final class AuditLog
{
    /** The principal of a client that has proved no identity. */
    public static final String UNKNOWN = "unknown";

    static final String FILE_NAME = "audit.log";
    static final int MAX_LINES = 20;
    static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private static final int MAX_CAUSES = 256;
    private static final int MAX_VALUE_LENGTH = 400;
    private static final Pattern WORD = Pattern.compile("[\\w.:/-]+");

    private record Cause(String principal, ErrorCode code)
    {
    }

    private static final class Tally
    {
        private int lines;
        private long omitted;
    }

    private final Map<Cause, Tally> tallies = new LinkedHashMap<>();
    private final Consumer<String> lines;
    private final EpochClock clock;
    private long intervalStartMs;

    public AuditLog(final Consumer<String> lines, final EpochClock clock)
    {
        this.lines = lines;
        this.clock = clock;
        intervalStartMs = clock.time();
    }

    /** The texts of the event may have any characters. */
    public synchronized void add(final AuditEvent event)
    {
        poll();
        if (event.isChange() || isWithinLimit(event))
        {
            lines.accept((event.isChange() ? "change" : "refusal") + field("principal", event.principal()) +
                field("serial", event.serial()) + field("source", event.source()) + field("action", event.action()) +
                field("detail", event.resource()) + result(event.result()) +
                (event.count() > 1 ? " count=" + event.count() : ""));
        }
    }

    /** Write the summaries that are due. */
    public synchronized void poll()
    {
        if (Math.abs(clock.time() - intervalStartMs) >= INTERVAL_MS)
        {
            flush();
        }
    }

    /** Write how many refusals were omitted, and start the next interval. */
    public synchronized void flush()
    {
        tallies.forEach((cause, tally) ->
        {
            if (tally.omitted > 0)
            {
                lines.accept(
                    "omitted" + field("principal", cause.principal) + result(cause.code) + " count=" + tally.omitted);
            }
        });
        tallies.clear();
        intervalStartMs = clock.time();
    }

    private boolean isWithinLimit(final AuditEvent refusal)
    {
        final Cause own = new Cause(refusal.principal(), refusal.result());
        final Cause cause =
            tallies.size() < MAX_CAUSES || tallies.containsKey(own) ? own : new Cause("others", own.code);
        final Tally tally = tallies.computeIfAbsent(cause, (ignored) -> new Tally());
        if (tally.lines < MAX_LINES)
        {
            tally.lines++;
            return true;
        }
        tally.omitted += refusal.count();
        return false;
    }

    private static String result(final ErrorCode code)
    {
        return " result=" + code.name().toLowerCase(Locale.ROOT) +
            (ErrorCode.OK == code ? "" : " code=" + code.label());
    }

    private static String field(final String name, final String value)
    {
        final String cut = value.length() > MAX_VALUE_LENGTH ? value.substring(0, MAX_VALUE_LENGTH) + "..." : value;
        return cut.isEmpty() ? "" : " " + name + "=" + (WORD.matcher(cut).matches() ? cut : quote(cut));
    }

    /** A JSON string in ASCII. It has no equals sign either, so that a search for a field finds no user's text. */
    private static String quote(final String value)
    {
        return value.chars()
            .mapToObj((c) -> c < ' ' || c > '~' || "\"\\=".indexOf(c) >= 0 ?
                "\\u%04x".formatted(c) : Character.toString(c))
            .collect(Collectors.joining("", "\"", "\""));
    }
}
