package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static io.perigee.server.PerigeeServerContext.CREDENTIALS;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Starts without credentials, with data that a broker with credentials has used. */
@Tag("system")
@Timeout(120)
class SecuredDirectorySystemTest extends SecuredFixture
{
    @Test
    void shouldOpenABackupWithoutAPolicyOnlyOnRequest()
    {
        Servers.launch(servers.broker("data", "")).close();
        assertTrue(new JournalBackup(new JournalContext().storageIo(), directory.resolve("data"),
            directory.resolve("backup"), (checkedBytes, totalBytes) -> true).run().verification().isWhole());

        assertRefused(plain("data", ""));
        assertRefused(plain("backup", ""));
        Servers.launch(plain("backup", "off")).close();
        assertRefused(plain("backup", ""));
    }

    /** Shared memory lets it copy the log. */
    @Test
    void shouldNotServeTheCopyOfASecuredMaster()
    {
        final String nameServer = servers.nameServer(0, "").address();
        servers.own(Servers.launch(servers.broker("master", "").set(NAMESERVERS, nameServer)));

        assertRefused(plain("slave", "").set(NAMESERVERS, nameServer).set(BrokerContext.ROLE, ReplicaRole.SLAVE));
    }

    /** A log of version 0.6 has no mark either. */
    @Test
    void shouldRecognizeAnUnmarkedLogByItsPolicyOrAuditLog() throws IOException
    {
        try (PerigeeServer broker = Servers.launch(servers.broker("data", "")))
        {
            servers.apply(broker.nameServer(), SecuredServers.policy());
        }
        final Path audit = DataDirectory.logs(directory.resolve("data")).resolve(AuditLog.FILE_NAME);
        Servers.launch(plain("other", "")).close();
        Files.move(audit, DataDirectory.logs(directory.resolve("other")).resolve(AuditLog.FILE_NAME));
        Files.delete(directory.resolve("data").resolve("identity"));

        assertRefused(plain("data", ""));
        assertRefused(plain("other", ""));
    }

    private PerigeeServerContext plain(final String data, final String mode)
    {
        return servers.broker(data, mode).set(CREDENTIALS, "");
    }

    private static void assertRefused(final PerigeeServerContext context)
    {
        final CommandException refusal = assertThrows(CommandException.class, () -> Servers.launch(context).close());

        assertEquals(ErrorCode.DIRECTORY_SECURED, refusal.code(), refusal::getMessage);
        assertTrue(refusal.getMessage().contains(context.get(JournalContext.DIRECTORY).toString()));
        assertTrue(refusal.hint().contains("access issue broker b1") && refusal.hint().contains("--security off"));
    }
}
