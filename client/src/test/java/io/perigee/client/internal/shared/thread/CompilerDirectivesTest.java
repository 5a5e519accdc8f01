package io.perigee.client.internal.shared.thread;

import org.junit.jupiter.api.Test;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CompilerDirectivesTest
{
    @Test
    void shouldBeAcceptedByTheJvm() throws Exception
    {
        assertEquals("2 compiler directives added", CompilerDirectives.add().strip());
    }

    /** The JVM ignores a name that matches nothing. */
    @Test
    void shouldNameOnlyMethodsThatExist() throws Exception
    {
        try (InputStream input = CompilerDirectives.class.getResourceAsStream(CompilerDirectives.RESOURCE))
        {
            final List<MatchResult> names = Pattern.compile("\"-([\\w/]+)\\.([\\w*]+)\"")
                .matcher(new String(input.readAllBytes(), StandardCharsets.UTF_8)).results().toList();
            assertTrue(names.size() > 10);
            for (final MatchResult name : names)
            {
                assertTrue(Stream.of(Class.forName(name.group(1).replace('/', '.')).getDeclaredMethods())
                    .anyMatch((method) -> method.getName().matches(name.group(2).replace("*", ".*"))), name.group());
            }
        }
    }
}
