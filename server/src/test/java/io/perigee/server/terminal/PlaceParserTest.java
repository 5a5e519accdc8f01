package io.perigee.server.terminal;

import io.perigee.client.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.TypeConversionException;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PlaceParserTest
{
    /** In Berlin it is 00:30 on the next day. */
    private static final Instant NOW = Instant.parse("2027-01-04T23:30:00Z");
    private static final long SEED = 20270105;
    private static final int RUNS = 2_000;
    private static final List<String> ZONES = List.of(
        "UTC", "Europe/Berlin", "America/Sao_Paulo", "Asia/Kathmandu", "Australia/Lord_Howe", "Etc/GMT+12");

    private final PlaceParser parser = in(ZoneId.of("Europe/Berlin"));
    private final Random random = new Random(SEED);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        09:30                               | 2027-01-05T08:30:00Z
        9:30:15.250                         | 2027-01-05T08:30:15.250Z
        09:30:15 UTC                        | 2027-01-04T09:30:15Z
        09:30 America/New_York              | 2027-01-04T14:30:00Z
        2027-01-05                          | 2027-01-04T23:00:00Z
        2027/7/5 utc                        | 2027-07-05T00:00:00Z
        2027-07-05   09:30                  | 2027-07-05T07:30:00Z
        2026-11-22t18:31:16z                | 2026-11-22T18:31:16Z
        2027-01-05 09:30:15,5 +0530         | 2027-01-05T04:00:15.500Z
        2027-01-05 09:30 UTC+5:30           | 2027-01-05T04:00:00Z
        2027-01-05T09:30-05                 | 2027-01-05T14:30:00Z
        2026-10-25T02:30+01:00              | 2026-10-25T01:30:00Z
        2018-11-04 America/Sao_Paulo        | 2018-11-04T03:00:00Z
        Yesterday 17:00                     | 2027-01-04T16:00:00Z
        today                               | 2027-01-04T23:00:00Z
        tomorrow 9:00                       | 2027-01-06T08:00:00Z
        now                                 | 2027-01-04T23:30:00Z
        -60s                                | 2027-01-04T23:29:00Z
        +1d                                 | 2027-01-05T23:30:00Z
        now-1.5h                            | 2027-01-04T22:00:00Z
        1h ago                              | 2027-01-04T22:30:00Z
        in 10 minutes                       | 2027-01-04T23:40:00Z
        @0                                  | 1970-01-01T00:00:00Z
        @1799144581.85                      | 2027-01-05T10:23:01.850Z
        "2027-01-05 09:30"                  | 2027-01-05T08:30:00Z
        """)
    void shouldReadTime(final String text, final Instant time)
    {
        assertEquals(time, parser.time(text));
        assertEquals(Place.at(time), parser.placeOrLast("\u00a0 " + text + "\t\r\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0943                  | may be an offset or a time
        1799144581850         | write offset:1799144581850 for the offset, or @1799144581850 for the time
        1799144581            | may be an offset or the time 2027-01-05T10:23:01Z
        @943                  | 13 in milliseconds
        01/05/2027            | may start with the day or with the month
        5.1.27 09:30          | may start with the day or with the month
        2027-03-28 02:30      | does not exist in Europe/Berlin
        2026-10-25 02:30      | write 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00
        2027-02-29            | is no day or time of the calendar
        24:00                 | is no day or time of the calendar
        99999-01-01           | more than four digits
        +99999-01-01T00:00Z   | more than four digits
        09:30 CST             | may mean several zones
        09:30 Europe/Nowhere  | unknown zone
        09:30-10:00           | may be a range or a time with a zone
        09:30+25:00           | unknown zone
        9223372036854775808   | is too large
        -999999999d           | 292 years
        -3M                   | minutes or months
        10m                   | write -10m or +10m
        -60                   | is not earliest, latest, an offset, or a time
        --5m                  | is not earliest
        today-1               | is not earliest
        9:30 pm               | is not earliest
        UTC                   | is not earliest
        ''                    | is not earliest
        """)
    void shouldRefusePlace(final String text, final String sentence)
    {
        final String message = assertThrows(TypeConversionException.class, () -> parser.place(text)).getMessage();

        assertTrue(message.startsWith("'" + text + "' ") && message.contains(sentence), message);
    }

    @Test
    void shouldReadNumbersByWhatIsMeant()
    {
        assertEquals(Place.EARLIEST, parser.place("Start"));
        assertEquals(Place.LATEST, parser.place(" latest"));
        assertEquals(Place.at(0), parser.place("0"));
        assertEquals(Place.at(1_234_567), parser.place("1,234,567"));
        assertEquals(Place.at(943), parser.place("offset 0943"));
        assertEquals(Place.at(1_000_000_000), parser.place("1000000000"));
        assertEquals(new Place(Admin.LATEST, null, 60), parser.placeOrLast("-60"));
        assertEquals(Instant.EPOCH, parser.time("0"));
        assertEquals(67_108_864, PlaceParser.position("00000000000067108864"));
        assertThrows(TypeConversionException.class, () -> PlaceParser.position("1.5"));
        assertThrows(TypeConversionException.class, () -> parser.offset("09:30"));
        for (final String text : List.of("0943", "943", "20270105", "202701050930", "20270105093000"))
        {
            assertThrows(TypeConversionException.class, () -> parser.time(text), text);
        }
    }

    @Test
    void shouldRefuseAnEndThatLooksLikeAnOffset()
    {
        assertEquals(Instant.ofEpochSecond(1_300_000_000), parser.endTime("@1300000000", ""));
        assertThrows(TypeConversionException.class, () -> parser.endTime("1300000000", ""));
        assertThrows(TypeConversionException.class, () -> parser.endTime("0", ""));
    }

    @Test
    void shouldRefuseDueTimeOfDayThatHasPassed()
    {
        assertEquals(NOW.plusSeconds(60), parser.dueTime("00:31"));
        assertEquals(NOW.minusSeconds(60), parser.dueTime("2027-01-05 00:29"));
        assertThrows(TypeConversionException.class, () -> parser.dueTime("today 00:29"));
        assertThrows(TypeConversionException.class, () -> parser.dueTime("00:29"));
    }

    @Test
    void shouldReadEveryPrintedFormOfATime()
    {
        for (int i = 0; i < RUNS; i++)
        {
            final long timeMs = random.nextLong(1_000_000_000_000L, 9_000_000_000_000L);
            final Instant time = Instant.ofEpochMilli(timeMs);
            final ZonedDateTime zoned = time.atZone(anyZone());
            final PlaceParser anywhere = in(anyZone());
            Stream.of(time, zoned.toOffsetDateTime(), zoned, timeMs, "@" + timeMs, timeMs + "000", timeMs + "000000")
                .map(String::valueOf).forEach((text) -> assertEquals(time, anywhere.time(text), text));
            assertEquals(time.truncatedTo(ChronoUnit.SECONDS), anywhere.time("" + time.getEpochSecond()));
            assertEquals(Place.at(timeMs), anywhere.place("offset:" + timeMs));
        }
    }

    @Test
    void shouldReadLocalTimeNearAChangeOfClocksUnlessItOccursTwice()
    {
        for (int i = 0; i < RUNS; i++)
        {
            final ZoneId zone = ZoneId.of(random.nextBoolean() ? "Europe/Berlin" : "Australia/Lord_Howe");
            final Instant time = zone.getRules().nextTransition(NOW.plus(random.nextInt(9_000), ChronoUnit.DAYS))
                .getInstant().plusSeconds(random.nextInt(-7_200, 7_200));
            final ZonedDateTime zoned = time.atZone(zone);
            final String text = LocalDateTime.from(zoned).toString().replace('T', ' ');
            if (zoned.withEarlierOffsetAtOverlap().equals(zoned.withLaterOffsetAtOverlap()))
            {
                assertEquals(time, in(zone).time(text), text);
            }
            else
            {
                assertTrue(assertThrows(TypeConversionException.class, () -> in(zone).time(text), text).getMessage()
                    .contains(zoned.toOffsetDateTime().toString()), text);
            }
        }
    }

    @Test
    void shouldReadOrRefuseAnyText()
    {
        final String[] parts = ("0,1,09,30,2027,99999999999,1799144581,2027-01-05,09:30,-,+,:,.,/,@, ,\n,T,Z,d,ms,e9," +
            " ago,now,today,offset:,[,],Europe/Berlin,\u0663,'").split(",");
        for (int i = 0; i < 10 * RUNS; i++)
        {
            final String text = random.ints(1 + random.nextInt(5), 0, parts.length).mapToObj((part) -> parts[part])
                .collect(Collectors.joining());
            try
            {
                final Place place = parser.placeOrLast(text);
                assertTrue(place.offset() >= 0 || Admin.LATEST == place.offset(), text);
                assertTrue(null == place.time() || Math.abs(place.time().toEpochMilli()) < 1L << 48, text);
            }
            catch (final TypeConversionException ex)
            {
                assertEquals(1, ex.getMessage().lines().count(), text);
            }
        }
    }

    private ZoneId anyZone()
    {
        return ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
    }

    private static PlaceParser in(final ZoneId zone)
    {
        return new PlaceParser(Clock.fixed(NOW, zone));
    }
}
