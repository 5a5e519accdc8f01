package io.perigee.server;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class ConfigFileTest
{
    private static final String TOPICS = "perigee.broker.max.topics";
    private static final String INTERVAL = "perigee.broker.flush.interval";

    @TempDir
    private Path directory;

    @AfterEach
    void clear()
    {
        System.clearProperty(TOPICS);
        System.clearProperty(INTERVAL);
    }

    @Test
    void shouldReadHocon() throws IOException
    {
        load("server.conf", "perigee.broker { max.topics = 7, flush.interval = 20ms } # small");

        assertEquals("7", System.getProperty(TOPICS));
        assertEquals("20ms", System.getProperty(INTERVAL));
    }

    @Test
    void shouldJoinAList() throws IOException
    {
        final String nameServers = PerigeeServerContext.NAMESERVERS.name();
        load("server.conf", nameServers + " = [\"127.0.0.1:1\", \"127.0.0.1:2\"]");

        assertEquals("127.0.0.1:1,127.0.0.1:2", System.clearProperty(nameServers));
    }

    @Test
    void shouldReadProperties() throws IOException
    {
        load("server.properties", TOPICS + "=8\n" + INTERVAL + "=30ms\n");

        assertEquals("8", System.getProperty(TOPICS));
        assertEquals("30ms", System.getProperty(INTERVAL));
    }

    @Test
    void shouldPreferCommandLine() throws IOException
    {
        System.setProperty(TOPICS, "9");
        load("server.conf", TOPICS + " = 7");

        assertEquals("9", System.getProperty(TOPICS));
    }

    @Test
    void shouldSuggestKnownSetting()
    {
        final CommandException failure =
            assertThrows(CommandException.class, () -> load("server.conf", "perigee.brokr.max.topics = 7"));

        assertEquals("there is no setting 'perigee.brokr.max.topics' in " + directory.resolve("server.conf") +
            ".  Did you mean 'perigee.broker.max.topics'?", failure.getMessage());
        assertEquals(ExitCode.USAGE, failure.exitCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "perigee.broker.max.record.version", "perigee.broker.max.delayed.messages", "perigee.client.ipc.mtu.length"})
    void shouldAdviseToRemoveASettingThatResemblesNoOther(final String name)
    {
        final CommandException failure = assertThrows(CommandException.class, () -> load("a.conf", name + " = 1"));

        assertEquals(ErrorCode.CONFIGURATION_INVALID, failure.code());
        assertEquals("there is no setting '" + name + "' in " + directory.resolve("a.conf") +
            ".  Remove it, or correct its name.", failure.getMessage());
    }

    @Test
    void shouldRejectInvalidDuration()
    {
        final CommandException failure =
            assertThrows(CommandException.class, () -> load("server.conf", INTERVAL + " = soon"));

        assertEquals("in " + directory.resolve("server.conf") + ": " + INTERVAL +
            " is soon, but must be a duration from 1us to 24h; the default is 20ms.  The units are ns, us, ms, s, " +
            "m, h and d", failure.getMessage());
    }

    @Test
    void shouldRejectInvalidFile()
    {
        final CommandException failure =
            assertThrows(CommandException.class, () -> load("server.conf", "perigee { broker"));

        assertEquals(ExitCode.USAGE, failure.exitCode());
    }

    @Test
    void shouldRejectMissingFile()
    {
        assertThrows(CommandException.class, () -> ConfigFile.load(directory.resolve("missing.conf")));
    }

    private void load(final String name, final String text) throws IOException
    {
        ConfigFile.load(Files.writeString(directory.resolve(name), text));
    }
}
