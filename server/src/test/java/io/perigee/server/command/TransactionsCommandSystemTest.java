package io.perigee.server.command;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class TransactionsCommandSystemTest implements TransactionListener
{
    private String nameServer;

    @Override
    public LocalTransactionState executeLocalTransaction(final Message msg, final Object arg)
    {
        return LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt msg)
    {
        return LocalTransactionState.UNKNOW;
    }

    @Test
    void shouldListShowAndEndTransactions(@TempDir final Path directory) throws MQClientException
    {
        try (PerigeeServer server = launch(directory))
        {
            nameServer = server.nameServer();
            leaveOpen("dropped", "kept");
            final List<String> rows = run("transactions --group shop").out().lines().map(String::strip).toList();
            assertEquals("ID GROUP TOPIC QUEUE AGE MS CHECKS", rows.get(0).replaceAll(" +", " "));
            assertTrue(rows.get(2).matches("[0-9a-f]{16} +shop +orders +0 +[0-9]+ +[01]"), rows.toString());
            final String dropped = rows.get(1).substring(0, 16);
            final String kept = rows.get(2).substring(0, 16);
            assertEquals("[]\n", run("transactions --group bank -o json").out());
            assertTrue(run("transactions --limit 1").err().contains("raise --limit"));
            assertEquals(2, run("transactions list --limit 1").expect(0).out().lines().count());
            final String shown = run("transactions show " + kept).out();
            assertTrue(shown.endsWith("kept\n") && shown.matches("(?s).*\n +0 +- .*"), shown);
            assertTrue(run("transactions show -o json " + kept).out().contains("\"offset\":-1,"));

            assertEquals("rolled back " + dropped + "\n", run("transactions rollback " + dropped).out());
            assertEquals("committed " + kept + "\n", run("transactions commit " + kept).out());
            assertTrue(run("sub orders --count 1").out().endsWith("kept\n"));
            assertTrue(run("transactions commit " + dropped).expect(1).err().contains("PG-1037"));
            assertTrue(run("transactions show 0000000000000001").expect(1).err().contains("PG-1035"));
            assertTrue(run("transactions commit 1").expect(2).err().contains("16 hexadecimal digits"));
            run("transactions --limit 0").expect(2);

            leaveOpen("third", "fourth");
            assertTrue(run("transactions rollback --group shop").expect(0).out().matches("(?s).*back +0 +2\n"));
            assertTrue(run("transactions commit --group shop").err().contains("keeps 2 open that are younger"));
            assertTrue(run("transactions commit --group shoq").err().contains("shoq has no open transaction"));
            assertTrue(run("transactions commit --group shop --older-than 0s").out().matches("(?s).*ted +2 +0\n"));
            assertTrue(run("sub orders --count 3").out().endsWith("fourth\n"));
            run("transactions commit").expect(2);
        }
    }

    @Test
    void shouldCommitTheOthersAndNameTheDamagedOnes(@TempDir final Path directory) throws MQClientException, IOException
    {
        final List<String> ids;
        try (PerigeeServer server = launch(directory))
        {
            nameServer = server.nameServer();
            leaveOpen("first", "rots-early", "second", "rots-late", "third");
            ids = run("transactions").out().lines().skip(1).map((row) -> row.strip().substring(0, 16)).toList();
        }
        final Path segment = directory.resolve("commitlog/00000000000000000000");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("rots-", "ROTS-"), ISO_8859_1);

        try (PerigeeServer server = launch(directory))
        {
            nameServer = server.nameServer();
            final String error = run("transactions commit --group shop --older-than 0s").expect(1).err();
            assertTrue(error.contains("PG-2123") && error.contains("committed 3 of 5 "), error);
            assertTrue(error.contains(ids.get(1) + ", " + ids.get(3)), error);
            assertTrue(error.contains("transactions rollback ID") && error.contains("broker give-up "), error);
            assertTrue(run("sub orders --count 3").out().matches("(?s).*first\n.*second\n.*third\n"));
            assertTrue(run("transactions rollback --group shop --older-than 0s").out().matches("(?s).*back +2 +0\n"));
        }
    }

    private static PerigeeServer launch(final Path directory)
    {
        return Servers.launch(
            Servers.context(directory).set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024).topic("orders", 1));
    }

    private void leaveOpen(final String... bodies) throws MQClientException
    {
        final TransactionMQProducer producer = new TransactionMQProducer("shop");
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(20_000);
        producer.setTransactionListener(this);
        producer.start();
        try
        {
            for (final String body : bodies)
            {
                producer.sendMessageInTransaction(new Message("orders", body.getBytes(StandardCharsets.UTF_8)), null);
            }
        }
        finally
        {
            producer.shutdown();
        }
    }

    private Commands.Result run(final String arguments)
    {
        return Commands.runAt(nameServer, arguments.split(" "));
    }
}
