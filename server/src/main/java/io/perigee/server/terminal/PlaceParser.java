package io.perigee.server.terminal;

import io.perigee.client.Admin;
import io.perigee.settings.TypedText;
import io.perigee.settings.Unit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the places, offsets, positions and times of all commands and of the console. Each method returns the only
 * plausible reading of a text, or throws a {@link TypeConversionException} with one sentence that has the fix.
 * Thread-safe.
 */
public final class PlaceParser
{
    /** For the help of options, and for errors. */
    public static final String TIMES = "a time like 09:30, 2026-11-22T18:31:16Z or -10m";

    /** A number is too much like a time to be an offset if that time is so near. */
    private static final Duration NEAR = Duration.ofDays(366);
    private static final int DIGITS_OF_EPOCH_SECONDS = 10;
    private static final int DIGITS_OF_NANOSECOND = 9;

    /** The console groups digits by commas. */
    private static final String NUMBER = "(?:\\d+|[1-9]\\d{0,2}(?:,\\d{3}){1,6})";
    private static final Pattern OFFSET = pattern("(?<mark>offset[:= ] ?)?(?<number>" + NUMBER + ")");
    /** Seconds, milliseconds, microseconds or nanoseconds. From 2001 to 2286 their lengths differ. */
    private static final Pattern EPOCH = pattern("@?(0|[1-9]\\d{9}(?:\\.\\d{1,9}|(?:\\d{3}){0,3}))");
    private static final Pattern RELATIVE =
        pattern("(?:now ?)?(?<sign>[-+]) ?(?<signed>[\\d.].*)|(?<past>[\\d.].*) ago|in (?<future>[\\d.].*)");
    private static final Pattern CALENDAR = pattern(
        "(?<date>(?<year>\\d{4})[-/](?<month>\\d\\d?)[-/](?<day>\\d\\d?)|(?<word>yesterday|today|tomorrow))?" +
        "(?:(?:^|[T ])(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?" +
        "(?: ?(?:(?<zone>Z|UTC|GMT)|(?:UTC|GMT)?(?<shift>[-+]\\d\\d?(?::?\\d\\d){0,2}))(?:\\[[^]]+])?" +
        "|[ \\[](?<region>[a-z]+/[\\w/+-]+)]?)?");

    private final Clock clock;

    /** @param clock has the zone of the times that name none. */
    public PlaceParser(final Clock clock)
    {
        this.clock = clock;
    }

    /** With the clock and the zone of this machine. */
    public static PlaceParser local()
    {
        return new PlaceParser(Clock.systemDefaultZone());
    }

    /** The start or the end of a queue, an offset, or a time. */
    public Place place(final String typed)
    {
        return place(plain(typed), "earliest, latest, an offset, or ");
    }

    /** A {@link #place}, or -N for the last N messages. */
    public Place placeOrLast(final String typed)
    {
        final String text = plain(typed);
        return text.matches("-" + NUMBER) ? new Place(Admin.LATEST, null, number(text, text.substring(1))) :
            place(text, "earliest, latest, an offset, -N, or ");
    }

    /** The start or the end of a queue, if the text is a word for one. */
    public static Optional<Place> named(final String typed)
    {
        return switch (plain(typed).toLowerCase(Locale.ROOT))
        {
            case "earliest", "start", "beginning" -> Optional.of(Place.EARLIEST);
            case "latest", "end" -> Optional.of(Place.LATEST);
            default -> Optional.empty();
        };
    }

    /** A queue offset. A number that looks like a time needs the prefix {@code offset:}. */
    public long offset(final String typed)
    {
        final String text = plain(typed);
        final Matcher parts = OFFSET.matcher(text);
        if (!parts.matches())
        {
            throw refusal(text, "is not an offset: write a whole number, 0 or more");
        }
        if (null == parts.group("mark") && text.matches("0\\d+"))
        {
            throw refusal(text, "may be an offset or a time: write the offset without leading zeros, or " + TIMES);
        }
        if (EPOCH.matcher(text).matches() && isNear(epoch(text)))
        {
            throw refusal(text, "may be an offset or the time " + epoch(text) + ": write offset:" + text +
                " for the offset, or @" + text + " for the time");
        }
        return number(text, parts.group("number"));
    }

    /** A position in the log. It can have leading zeros, as in the name of a segment. The caller checks its range. */
    public static long position(final String typed)
    {
        final String text = plain(typed);
        if (!text.matches("-?" + NUMBER))
        {
            throw refusal(text, "is not a position in the log: write a number of bytes");
        }
        return number(text, text);
    }

    /** A time, where no offset can be meant. */
    public Instant time(final String typed)
    {
        return time(typed, "");
    }

    /**
     * The same where the caller has tried other forms.
     *
     * @param otherForms for the error, such as {@code "end, or "}.
     */
    public Instant time(final String typed, final String otherForms)
    {
        final String text = plain(typed);
        if ("now".equalsIgnoreCase(text))
        {
            return clock.instant();
        }
        if (EPOCH.matcher(text).matches())
        {
            return epoch(text);
        }

        final Matcher calendar = CALENDAR.matcher(text);
        if (text.matches("\\d\\d?:[\\d:.,]+ ?-[\\d:]+"))
        {
            throw refusal(text, "may be a range or a time with a zone: write one time, and a zone like UTC-05:00");
        }
        if (calendar.matches() && (null != calendar.group("hour") ||
            null != calendar.group("date") && null == calendar.group("shift")))
        {
            return calendar(text, calendar);
        }
        return relative(text).orElseThrow(() -> refusal(text, flaw(text, otherForms)));
    }

    /** The time at which a reader ends. Its start takes offsets, so a number alone must be a time near now. */
    public Instant endTime(final String typed, final String otherForms)
    {
        final String text = plain(typed);
        final Instant time = time(text, otherForms);
        if (OFFSET.matcher(text).matches() && !isNear(time))
        {
            throw refusal(text, "looks like an offset, but only a time is possible: write @" + text + " for " + time);
        }
        return time;
    }

    /** A time at which something is to happen. A time of day that has passed may mean tomorrow. */
    public Instant dueTime(final String typed)
    {
        final String text = plain(typed);
        final Instant time = time(text);
        if (text.matches("(?i)(today )?\\d\\d?:.*") && time.isBefore(clock.instant()))
        {
            throw refusal(text,
                "has passed today: write 'tomorrow " + text.replaceFirst("(?i)today ", "") + "', or the date");
        }
        return time;
    }

    private Place place(final String text, final String otherForms)
    {
        return named(text).orElseGet(
            () -> OFFSET.matcher(text).matches() ? Place.at(offset(text)) : Place.at(time(text, otherForms)));
    }

    private boolean isNear(final Instant time)
    {
        return Duration.between(time, clock.instant()).abs().compareTo(NEAR) < 0;
    }

    private static Instant epoch(final String text)
    {
        final BigDecimal number = new BigDecimal(text.replace("@", ""));
        final BigDecimal seconds = number.movePointLeft(number.precision() - number.scale() - DIGITS_OF_EPOCH_SECONDS);
        return Instant.ofEpochSecond(seconds.longValue(), nanoseconds(seconds.remainder(BigDecimal.ONE)));
    }

    private static int nanoseconds(final BigDecimal fraction)
    {
        return fraction.movePointRight(DIGITS_OF_NANOSECOND).intValue();
    }

    private Optional<Instant> relative(final String text)
    {
        final Matcher parts = RELATIVE.matcher(text);
        if (!parts.matches())
        {
            return Optional.empty();
        }

        final String past = "-".equals(parts.group("sign")) ? parts.group("signed") : parts.group("past");
        final String future = null != parts.group("sign") ? parts.group("signed") : parts.group("future");
        try
        {
            final long distanceNs = null != past ? -Unit.NANOSECOND.parse(past) : Unit.NANOSECOND.parse(future);
            return Optional.of(clock.instant().plusNanos(distanceNs));
        }
        catch (final Unit.Ambiguous ex)
        {
            throw refusal(text, ex.getMessage());
        }
        catch (final ArithmeticException ex)
        {
            throw refusal(text, "is not between a nanosecond and 292 years from now: write " + TIMES);
        }
        catch (final NumberFormatException ex)
        {
            return Optional.empty();
        }
    }

    private Instant calendar(final String text, final Matcher parts)
    {
        final ZoneId zone = zone(text, parts);
        final LocalDateTime local;
        try
        {
            if (null == parts.group("hour"))
            {
                return date(parts, zone).atStartOfDay(zone).toInstant();
            }
            local = date(parts, zone).atTime(LocalTime.of(field(parts, "hour"), field(parts, "minute"),
                field(parts, "second"), nanoseconds(new BigDecimal("0." + digits(parts, "fraction")))));
        }
        catch (final DateTimeException ex)
        {
            throw refusal(text, "is no day or time of the calendar: write YEAR-MONTH-DAY, and 00:00 to 23:59:59");
        }

        final List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (1 != offsets.size())
        {
            final String flaw = offsets.isEmpty() ? "does not exist" : "occurs twice";
            throw refusal(text, flaw + " in " + zone + ", where the clocks change then: write " +
                local.atOffset(zone.getRules().getTransition(local).getOffsetBefore()) + " or " +
                local.atOffset(zone.getRules().getTransition(local).getOffsetAfter()));
        }
        return local.toInstant(offsets.get(0));
    }

    private LocalDate date(final Matcher parts, final ZoneId zone)
    {
        if (null != parts.group("year"))
        {
            return LocalDate.of(field(parts, "year"), field(parts, "month"), field(parts, "day"));
        }

        final String word = parts.group("word");
        return LocalDate.now(clock.withZone(zone))
            .plusDays("tomorrow".equalsIgnoreCase(word) ? 1 : 0).minusDays("yesterday".equalsIgnoreCase(word) ? 1 : 0);
    }

    private ZoneId zone(final String text, final Matcher parts)
    {
        try
        {
            if (null != parts.group("shift"))
            {
                return ZoneOffset.of(parts.group("shift").replaceFirst("^(.)(\\d:)", "$10$2"));
            }
            if (null != parts.group("region"))
            {
                return ZoneId.of(parts.group("region"));
            }
            return null != parts.group("zone") ? ZoneOffset.UTC : clock.getZone();
        }
        catch (final DateTimeException ex)
        {
            throw refusal(text, "has an unknown zone: write one like UTC, +01:00 or Europe/Berlin");
        }
    }

    private static int field(final Matcher parts, final String name)
    {
        return Integer.parseInt(digits(parts, name));
    }

    private static String digits(final Matcher parts, final String name)
    {
        return null == parts.group(name) ? "0" : parts.group(name);
    }

    /** Why a text is no time. */
    private static String flaw(final String text, final String otherForms)
    {
        if (text.matches("\\d\\d?[-/.]\\d\\d?[-/.]\\d{2,4}\\b.*"))
        {
            return "may start with the day or with the month: write the date like 2026-11-22";
        }
        if (text.matches("[-+]?\\d{5,}-\\d\\d?-.*"))
        {
            return "has a year of more than four digits: write the date like 2026-11-22";
        }
        if (text.matches("(?i)\\d+ ?(m?s|m|min|h|d)"))
        {
            return "may be before or after now: write -" + text + " or +" + text;
        }
        if (text.matches(".*:\\d\\d([.,]\\d+)? ?[A-Z]{2,4}T"))
        {
            return "has an abbreviation that may mean several zones: write one like UTC, +01:00 or Europe/Berlin";
        }
        return "is not " + otherForms + TIMES +
            (text.matches("@?\\d+") ? "; a time since 1970 has 10 digits in seconds, and 13 in milliseconds" : "");
    }

    private static long number(final String text, final String digits)
    {
        try
        {
            return Long.parseLong(digits.replace(",", ""));
        }
        catch (final NumberFormatException ex)
        {
            throw refusal(text, "is too large: write a number up to " + Long.MAX_VALUE);
        }
    }

    /** Without the quotes and blanks of a pasted text. */
    private static String plain(final String typed)
    {
        return TypedText.unquote(typed).replaceAll("[\\h\\v]+", " ");
    }

    private static Pattern pattern(final String regex)
    {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    private static TypeConversionException refusal(final String text, final String predicate)
    {
        return new TypeConversionException("'" + text + "' " + predicate);
    }

    /** For an option that takes a position in the log. */
    public static final class PositionConverter implements ITypeConverter<Long>
    {
        @Override
        public Long convert(final String text)
        {
            return position(text);
        }
    }
}
