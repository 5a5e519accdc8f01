package io.perigee.settings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.longSize;
import static io.perigee.settings.Setting.path;
import static io.perigee.settings.Setting.powerOfTwo;
import static io.perigee.settings.Setting.size;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SettingsTest
{
    private static final String NAME = "perigee.test.value";
    private static final Setting<Integer> FOREIGN = internal(0);

    @AfterEach
    void clearProperty()
    {
        System.clearProperty(NAME);
    }

    @Test
    void shouldPreferProgramOverPropertyOverDefault()
    {
        assertEquals(3, new PoolContext().get(PoolContext.LIMIT));
        System.setProperty(NAME, "4");
        assertEquals(4, new PoolContext().get(PoolContext.LIMIT));
        assertEquals(5, new PoolContext().set(PoolContext.LIMIT, 5).conclude().get(PoolContext.LIMIT));
    }

    @Test
    void shouldRefuseInvalidValuesWhenConcluded()
    {
        final String message = " is 0, but must be a number from 1 to 9; the default is 3";
        assertInvalid(NAME + message, new PoolContext().set(PoolContext.LIMIT, 0)::conclude);
        System.setProperty(NAME, "0");
        assertInvalid(NAME + message, new PoolContext()::conclude);
        final PoolContext context = new PoolContext().set(PoolContext.LIMIT, 1).conclude();
        assertThrows(IllegalStateException.class, context::conclude);
    }

    @Test
    void shouldRefuseSettingsOfOtherContexts()
    {
        assertThrows(IllegalArgumentException.class, () -> new PoolContext().set(FOREIGN, 1));
    }

    @Test
    void shouldReadQuantitiesAsOperatorsWriteThem()
    {
        assertEquals(64 * 1024, size(NAME, "1k", "0", "1g", "").parse("64K"));
        assertEquals(5L << 30, longSize(NAME, "0", "-1", "9g", "").parse("5g"));
        assertEquals(0L, duration(NAME, "1s", "0", "1h", "").parse("0"));
        assertEquals(TimeUnit.MILLISECONDS.toNanos(200), duration(NAME, "1s", "0", "1h", "").parse("200ms"));
        assertEquals(TimeUnit.HOURS, choice(NAME, TimeUnit.DAYS, "").parse("hours"));
        assertEquals(Path.of("a/b"), path(NAME, "data", "").parse("a/b"));
    }

    @Test
    void shouldPrintDefaultsAsOperatorsWriteThem()
    {
        assertEquals("1536k", size(NAME, "1536k", "0", "1g", "").defaultText());
        assertEquals("72h", duration(NAME, "259200s", "0", "100h", "").defaultText());
        assertEquals("0", duration(NAME, "0", "0", "100h", "").defaultText());
        assertEquals("days", choice(NAME, TimeUnit.DAYS, "").defaultText());
    }

    @Test
    void shouldExplainWhatIsWrong()
    {
        assertInvalid(NAME + " is soon, but must be a duration from 1ms to 1h; the default is 1s.  The units are " +
            "ns, us, ms, s, m, h and d",
            () -> duration(NAME, "1s", "1ms", "1h", "").parse("soon"));
        assertInvalid(NAME + " is 2h, but must be a duration from 1ms to 1h; the default is 1s",
            () -> duration(NAME, "1s", "1ms", "1h", "").parse("2h"));
        assertInvalid(NAME + " is 9g, but must be a size from 1k to 1g; the default is 64k",
            () -> size(NAME, "64k", "1k", "1g", "").parse("9g"));
        assertInvalid(NAME + " is 3k, but must be a power of two from 1k to 1g; the default is 64k",
            () -> powerOfTwo(NAME, "64k", "1k", "1g", "").parse("3k"));
        assertInvalid(NAME + " is many, but must be a number from 1 to 9; the default is 5",
            () -> count(NAME, 5, 1, 9, "").parse("many"));
        assertInvalid(NAME + " is 9999999999, but must be a number from 1 to 9; the default is 5",
            () -> count(NAME, 5, 1, 9, "").parse("9999999999"));
        assertInvalid(NAME + " is weeks, but must be one of fast, slow; the default is fast",
            () -> choice(NAME, PoolContext.Mode.FAST, "").parse("weeks"));
    }

    private static void assertInvalid(final String message, final Executable code)
    {
        assertEquals(message, assertThrows(IllegalArgumentException.class, code).getMessage());
    }

    /**
     * A context with one setting.
     */
    public static final class PoolContext extends Settings<PoolContext>
    {
        public static final Setting<Integer> LIMIT = count(NAME, 3, 1, 9, "Entries of the pool.");

        enum Mode
        {
            FAST,
            SLOW
        }

        PoolContext conclude()
        {
            checkSettings();
            return this;
        }
    }
}
