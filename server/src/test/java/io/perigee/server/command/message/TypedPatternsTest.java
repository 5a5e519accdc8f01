package io.perigee.server.command.message;

import io.perigee.settings.TypedText;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TypedPatternsTest
{
    @Test
    void shouldStripOnlyTheMargins()
    {
        final List<String> margins = List.of("", " ", "\t ", "\r", "\u00a0", "\u3000", "\u200b", "\ufeff");
        margins.forEach((start) ->
            margins.forEach((end) -> assertEquals("a b", TypedText.strip(start + "a b" + end))));
    }

    @Test
    void shouldWarnOfSlipsOnly()
    {
        List.of("a ", "a\r", "\"a\"", "\u201ca\u201d", "a # euro", "a,b")
            .forEach((pattern) -> assertTrue(warning(pattern).startsWith("warning"), pattern));
        List.of("a", "a b", "fx.>", "o'clock", "order#1").forEach((pattern) -> assertEquals("", warning(pattern)));
    }

    private static String warning(final String pattern)
    {
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        TypedPatterns.warn(pattern, new PrintStream(err));
        return err.toString();
    }
}
