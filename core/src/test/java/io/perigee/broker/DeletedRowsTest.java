package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalDefect;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.storage.PositionName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeletedRowsTest
{
    private static final int COUNT = 1100;

    private BrokerFixture fixture;
    private BrokerContext context;
    private TestMember client;

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldForgetDeletedTopicsButNotReuseTheirIdsOrDirectories()
    {
        start();
        create("again");
        delete("again");
        send(create("again"));
        send(1);
        churnTopics();

        fixture.killAndStart();
        assertTrue(snapshotLengthAtRestart() < 500);
        assertEquals(COUNT + 4, create("t0"));
        assertEquals(List.of(1L, 1L, 0L), List.of(send(1), send(3), send(COUNT + 4)));
        snapshotLengthAtRestart();
        assertEquals(List.of("again.3", BrokerFixture.TOPIC, "t0." + (COUNT + 4)),
            context.journal().storageIo().list(Path.of("/data/consumequeue")).stream().sorted().toList());
    }

    @Test
    void shouldForgetDeletedGroupsButNotReuseTheirIds()
    {
        start();
        for (int i = 0; i < COUNT; i++)
        {
            join("g" + i);
            client.closeSession();
            client.link().close();
            fixture.pass(1_000_000);
            client = new TestMember(fixture, 1);
            client.deleteGroup("g" + i);
            client.frame(GroupReplyDecoder.TEMPLATE_ID);
        }

        assertTrue(snapshotLengthAtRestart() < 500);
        assertEquals(COUNT + 1, join("g0"));
    }

    @Test
    void shouldVerifyTheQueuesOfATopicThatWasCreatedAgain()
    {
        start();
        send(1);
        create("again");
        delete("again");
        send(create("again"));
        fixture.stop();

        final String file = "consumequeue/again.3/0/" + PositionName.of(0);
        context.journal().storageIo().delete(Path.of("/data", file));
        assertEquals(List.of(file), new JournalInspector(context.journal().storageIo(), Path.of("/data"))
            .verify(true, InspectionListener.NONE).defects().stream().map(JournalDefect::file).toList());
    }

    private void start()
    {
        fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> context = ctx);
        client = new TestMember(fixture, 1);
    }

    private long snapshotLengthAtRestart()
    {
        fixture.stop();
        final SnapshotStore snapshots = new SnapshotStore(context.journal().storageIo(), Path.of("/data"));
        final long[] positions = snapshots.positions();
        final long length = snapshots.read(positions[positions.length - 1]).contentLength();
        fixture.start();
        client = new TestMember(fixture, 1);
        return length;
    }

    private void churnTopics()
    {
        for (int i = 0; i < COUNT; i++)
        {
            create("t" + i);
            delete("t" + i);
        }
    }

    private int create(final String topic)
    {
        client.createTopic(topic, 1);
        return topicReply().topicId();
    }

    private void delete(final String topic)
    {
        client.deleteTopic(topic);
        assertEquals(ErrorCode.OK.status(), topicReply().status());
    }

    private TopicReplyDecoder topicReply()
    {
        return new TopicReplyDecoder()
            .wrapAndApplyHeader(client.frame(TopicReplyDecoder.TEMPLATE_ID), 0, client.replyHeader());
    }

    private int join(final String group)
    {
        client.joinGroup(group);
        return new GroupReplyDecoder()
            .wrapAndApplyHeader(client.frame(GroupReplyDecoder.TEMPLATE_ID), 0, client.replyHeader()).groupId();
    }

    private long send(final int topicId)
    {
        client.send(topicId, 0, "message");
        return new SendAckDecoder()
            .wrapAndApplyHeader(client.frame(SendAckDecoder.TEMPLATE_ID), 0, client.replyHeader())
            .results().next().queueOffset();
    }
}
