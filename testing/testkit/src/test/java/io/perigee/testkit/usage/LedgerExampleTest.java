package io.perigee.testkit.usage;

import io.perigee.common.message.MessageExt;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LedgerExampleTest
{
    private static final Path PAGE = Path.of("../../docs/testkit.md");

    @Test
    void shouldFindListenerThatIsNotIdempotent() throws IOException
    {
        final List<Throwable> failures = Launch.failuresOf(LedgerExample.class, 5);

        final String first = failures.stream().map(Throwable::getMessage)
            .filter((message) -> message.contains("\nSeed 1;")).findFirst().orElseThrow();
        assertTrue(Files.readString(PAGE).contains(first.substring(0, first.indexOf("\n  "))), first);
    }

    @Test
    void shouldPassWithIdempotentListener()
    {
        assertEquals(List.of(), Launch.failuresOf(Idempotent.class, 5));
    }

    @Test
    void shouldBeOnThePage() throws IOException
    {
        final String source = Files.readString(Path.of("src/test/java/io/perigee/testkit/usage/LedgerExample.java"));
        final String withBracesOfThePage = source.substring(source.indexOf("class LedgerExample"))
            .replaceAll("\n *\\{\n", " {\n");

        assertTrue(Files.readString(PAGE).contains(withBracesOfThePage));
    }

    static class Idempotent extends LedgerExample
    {
        private final Set<String> booked = new HashSet<>();

        @Override
        void book(final MessageExt payment)
        {
            balance += booked.add(payment.getKeys()) ? 10 : 0;
        }
    }
}
