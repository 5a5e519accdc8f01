package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class FeedsCommandSystemTest
{
    private PerigeeServer server;

    @BeforeEach
    void start(@TempDir final Path directory)
    {
        server = Servers.launch(Servers.context(directory).topic("orders", 1).topic("test", 1));
    }

    @AfterEach
    void stop()
    {
        server.close();
    }

    @Test
    void shouldPublishEachLineOfAGrowingFileOnce()
    {
        assertEquals(List.of("published 2 messages, skipped 0 that were stored before"), pub("a\nb\n", ExitCode.OK));
        assertEquals(List.of("published 0 messages, skipped 2 that were stored before"), pub("a\nb\n", ExitCode.OK));
        assertEquals(List.of("published 1 messages, skipped 2 that were stored before"),
            pub("\uFEFFa\r\nb\r\nc\r\n", ExitCode.OK));

        assertEquals(3, run("sub orders --from earliest --until end").size());
    }

    @Test
    void shouldRefuseAnotherOrAShorterInput()
    {
        pub("a\nb\n", ExitCode.OK);

        for (final String input : List.of("x\nb\nc\n", "a\n", ""))
        {
            assertTrue(Commands.runWithInput(input, "pub", "orders", "--feed", "day", "-n", server.nameServer())
                .expect(ExitCode.FAILED).err().contains("does not start with the messages that feed 'day' has stored"));
        }
        Commands.runWithInput("a\nb\n", "pub", "test", "--feed", "day", "-n", server.nameServer())
            .expect(ExitCode.FAILED);
        assertEquals(2, run("sub orders --from earliest --until end").size());
    }

    @Test
    void shouldListAndDeleteAName()
    {
        pub("a\n", ExitCode.OK);
        Await.until(() -> run("feeds").getLast().matches("day +closed +\\S+Z +1 +1\\d{6}"));

        assertEquals(List.of("deleted feed day"), run("feeds delete day"));
        assertTrue(Commands.runAt(server.nameServer(), "feeds", "delete", "day").expect(ExitCode.FAILED).err()
            .contains(ErrorCode.FEED_NOT_FOUND.label()));
        assertEquals(List.of("published 1 messages, skipped 0 that were stored before"), pub("x\n", ExitCode.OK));
    }

    private List<String> pub(final String input, final int exitCode)
    {
        return Commands.runWithInput(input, "pub", "orders", "--feed", "day", "-n", server.nameServer())
            .expect(exitCode).lines();
    }

    private List<String> run(final String command)
    {
        return Commands.runAt(server.nameServer(), command.split(" ")).expect(ExitCode.OK).lines();
    }
}
