package io.perigee.example;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.IdleStrategy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The program {@code Feed} of docs/recipes.md, and the check of its output. */
final class FeedRecipe
{
    static final String NUMBERS = "numbers";
    static final String STARTS = "numbers-starts";
    static final String FENCED = "a send has failed: CONDITION_FAILED";
    static final int KILLS = 50;

    private static final Pattern PROGRAM = Pattern.compile("```java\n([^`]*\npublic class Feed [^`]*)```");

    private FeedRecipe()
    {
    }

    /** Compile the text of the page into a directory, after an edit. */
    static ReleasedPrograms compile(final Path directory, final UnaryOperator<String> edit) throws IOException
    {
        final Matcher program = PROGRAM.matcher(Files.readString(Path.of("../docs/recipes.md")));
        assertTrue(program.find(), "the page has no class Feed");
        final Path source = Files.writeString(directory.resolve("Feed.java"), edit.apply(program.group(1)));
        return ReleasedPrograms.compile(List.of(source), directory);
    }

    static long end(final Admin admin, final String topic)
    {
        return admin.queueOffsets(topic, 0).maxOffset();
    }

    /** The queue must hold the numbers from 1 to its end, and nothing else. */
    static void assertEachNumberOnceInOrder(final PerigeeClient client, final long end)
    {
        final IdleStrategy idle = client.context().idleStrategy().get();
        final MutableLong count = new MutableLong();
        try (Subscriber numbers = client.addSubscriber(new Subscription().topic(NUMBERS)))
        {
            while (count.get() < end)
            {
                assertFalse(Thread.currentThread().isInterrupted(), "the numbers have not arrived");
                idle.idle(numbers.poll((message) -> assertEquals(
                    count.incrementAndGet(), message.buffer().getLong(message.bodyOffset()), "the next number"), 1024));
            }
        }
    }
}
