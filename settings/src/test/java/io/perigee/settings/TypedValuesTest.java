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
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TypedValuesTest
{
    private static final Setting<Path> PATH = Setting.path("path", "data", "");

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"%s ", "\t%s\r", "'%s'", "\"%s\" ", "\u201c%s\u201d", "\ufeff%s\u00a0"})
    void shouldIgnoreBlanksAndQuotesAroundAValue(final String form)
    {
        assertEquals(TimeUnit.HOURS, parse(Setting.choice("x", TimeUnit.DAYS, ""), form.formatted("Hours")));
        assertEquals(7, parse(Setting.count("x", 1, 1, 9, ""), form.formatted("7")));
        assertEquals(80, parse(Setting.percent("x", 1, ""), form.formatted("80 %")));
        assertEquals(Path.of("/srv/a b"), parse(PATH, form.formatted("/srv/a b")));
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

        assertEquals("time is 3M, which may mean minutes or months: write min for minutes, or days such as 90d",
            assertThrows(IllegalArgumentException.class, () -> parse(time, "3M")).getMessage());
        assertThrows(IllegalArgumentException.class, () -> parse(length, "500"));
        parse(Setting.longSize("length", "4g", "0", "1000000g", ""), "500");

        assertEquals(List.of("length is 500, which is read as 500 bytes"),
            warnings.stream().map((warning) -> warning.split(":")[0]).toList());
    }

    @Test
    void shouldRejectAmbiguousTexts()
    {
        final Setting<Long> time = Setting.duration("time", "72h", "0", "1000000h", "").unambiguous();
        final Setting<Long> length = Setting.longSize("length", "0", "0", "1000000g", "").unambiguous();
        List.of("3min", "3 minutes", "3ms", "1.5h", "0.125d", "1000d", "0", "0m").forEach((text) -> parse(time, text));
        List.of("500m", "1.5g", "1,000,000,000,000").forEach((text) -> parse(length, text));

        List.of("3m", "84 m", "'6m'", "1.5m").forEach((text) -> assertAmbiguous(time, text, "minutes or months"));
        assertAmbiguous(time, "1.000d", "thousands or a fraction");
        assertAmbiguous(length, "1.500g", "thousands or a fraction");
        assertAmbiguous(Setting.count("count", 1, 1, 5_000, ""), "1.000", "thousands or a fraction");
    }

    private void assertAmbiguous(final Setting<?> setting, final String text, final String readings)
    {
        assertEquals(setting + " is " + text + ", which may mean " + readings,
            assertThrows(IllegalArgumentException.class, () -> parse(setting, text)).getMessage().split(":")[0]);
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
    @CsvSource(quoteCharacter = '`', value = {"'/srv/a, quotes", "\"/srv\"/a, quotes", "$HOME/a, variable",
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

    @ParameterizedTest
    @ValueSource(strings = {"48", "172800000", "172800000000000", "2e7"})
    void shouldRejectADurationWithoutAUnit(final String text)
    {
        final Setting<Long> retention = Setting.duration("time", "72h", "0", "1000h", "");

        assertEquals("time is " + text + ", but must be a duration from 0 to 1000h; the default is 72h.  " +
            "The units are ns, us, ms, s, m, h and d",
            assertThrows(IllegalArgumentException.class, () -> parse(retention, text)).getMessage());
    }

    @Test
    void shouldReadSignsAndFractionsInAListOfDurations()
    {
        assertEquals(List.of(1_000_000_000L, 5_000_000_000L, 500_000_000L),
            parse(Setting.durations("levels", "1s", "1ms", "1h", ""), "1s +5s .5s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[::ffff:1.2.3.4]", "[64:ff9b::1.2.3.4]", "[fe80::1%eth0.5]"})
    void shouldKeepTheBracketsOfAnAddress(final String address)
    {
        assertEquals(address, parse(Setting.list("addresses", "", ""), address));
    }

    private <T> T parse(final Setting<T> setting, final String text)
    {
        return setting.parse(text, warnings::add);
    }
}
