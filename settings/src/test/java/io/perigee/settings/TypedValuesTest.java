package io.perigee.settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TypedValuesTest
{
    private static final Setting<Path> PATH = Setting.path("path", "data", "");
    private static final String HOLD = "perigee.client.hold";

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"%s ", "\t%s\r", "'%s'", "\"%s\" ", "\u201c%s\u201d", "\ufeff%s\u00a0"})
    void shouldIgnoreBlanksAndQuotesAroundAValue(final String form)
    {
        assertEquals(TimeUnit.HOURS, parse(Setting.choice("x", TimeUnit.DAYS, ""), form.formatted("Hours")));
        assertEquals(7, parse(Setting.count("x", 1, 1, 9, ""), form.formatted("7")));
        assertEquals(80, parse(Setting.percent("x", 1, ""), form.formatted("80 %")));
        assertEquals("007", parse(Setting.text("x", "", ""), form.formatted("007")));
        assertEquals(List.of(1_000L, 2_000L),
            parse(Setting.durations("x", "1s", "1us", "1h", ""), form.formatted("1us; 2us,")));
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1=a:1, 2=[::1]:2,", "1=a:1;2=[::1]:2", "1 = a:1 2 = [::1]:2", "'1=a:1', '2=[::1]:2'"})
    void shouldReadListsWithAnySeparator(final String text)
    {
        assertEquals("1=a:1,2=[::1]:2", parse(Setting.list("x", "", ""), text));
    }

    @Test
    void shouldSayHowImplausibleValuesAreRead()
    {
        final Setting<Long> time = Setting.duration("time", "72h", "0", "1000000h", "");
        final Setting<Long> length = Setting.longSize("length", "0", "0", "1000000g", "");
        List.of("3min", "3MS", "30m", "90d", "0").forEach((text) -> parse(time, text));
        List.of("500M", "500b", "1073741824", "0").forEach((text) -> parse(length, text));
        assertEquals(List.of(), warnings);

        assertEquals(TimeUnit.MINUTES.toNanos(3), parse(time, "3M"));
        parse(time, "6m");
        parse(length, "500");

        assertEquals(List.of("time is 3M, which is read as minutes, not months",
            "time is 6m, which is read as minutes, not months", "length is 500, which is read as 500 bytes"),
            warnings.stream().map((warning) -> warning.split(":")[0]).toList());
    }

    @Test
    void shouldKeepEachCharacterOfASecret()
    {
        assertEquals("'abc'", parse(Setting.secret("token", ""), "'abc'"));
        assertEquals(List.of("token has quotes or blanks around it, which count as a part of it"), warnings);
    }

    @Test
    void shouldExpandTheHomeDirectory()
    {
        final Path path = parse(PATH, "~/perigee ");

        assertTrue(path.isAbsolute() && path.endsWith("perigee"), path.toString());
        assertEquals(parse(PATH, "~"), path.getParent());
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {"'/srv/a', quotes", "\"/srv/a\", quotes", "$HOME/a, variable",
        "/srv/${USER}, variable", "~bob/a, user's name", "/srv/m\ufffdller, UTF-8"})
    void shouldRejectAPathThatWasMeantOtherwise(final String text, final String cause)
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> parse(PATH, text)).getMessage();

        assertTrue(message.startsWith("path is " + text) && message.contains(cause), message);
    }

    @Test
    void shouldKeepADirectoryThatExistsAsItIsWritten(@TempDir final Path directory) throws IOException
    {
        assertEquals(directory.resolve("data"), parse(PATH, directory + "/data "));
        final Path existing = Files.createDirectory(directory.resolve("data "));

        assertEquals(existing, parse(PATH, existing.toString()));
        assertEquals(List.of("path is taken literally, because \"" + existing + "\" exists"), warnings);
    }

    @Test
    void shouldReadPlainNanosecondsUnlessAnotherUnitWasMeant()
    {
        final Setting<Long> retention = Setting.duration("time", "72h", "0", "1000000h", "");

        assertEquals(TimeUnit.HOURS.toNanos(48), parse(retention, "172800000000000"));
        assertEquals(List.of("time has no unit, and is read as nanoseconds: write 48h"), warnings);
        for (final String text : List.of("48", "172800", "172800000", "31536000000"))
        {
            assertThrows(IllegalArgumentException.class, () -> parse(retention, text));
        }
    }

    @Test
    void shouldUseTheNearestValueForOneThatWasOnceAllowed()
    {
        final Setting<Integer> length = Setting.size("perigee.broker.max.attributes.length", "32k", "0", "65535", "");

        assertEquals(65_535, parse(length, "64k"));
        assertEquals(List.of(length + " is 64k, which only version 0.1 allowed; 65535 is used"), warnings);
        assertThrows(IllegalArgumentException.class, () -> parse(length, "1025m"));
    }

    @Test
    void shouldReadAFormerNameUnlessTheNewOneIsSet()
    {
        final Setting<Long> setting = Setting.duration("perigee.test.poll", "1s", "1s", "1h", "").formerly(HOLD);
        assertFalse(setting.isConfigured());
        try
        {
            System.setProperty(HOLD, "2s");
            assertEquals(2_000_000_000L, setting.configuredValue());
            assertEquals(2_000_000_000L, Setting.internal(0L).formerly(HOLD).configuredValue());
            System.setProperty(setting.name(), "3s");
            assertEquals(3_000_000_000L, setting.configuredValue());
        }
        finally
        {
            System.clearProperty(HOLD);
            System.clearProperty(setting.name());
        }
    }

    private <T> T parse(final Setting<T> setting, final String text)
    {
        return setting.parse(text, warnings::add);
    }
}
