package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Publisher;
import io.perigee.client.Subscription;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.sim.NetworkSettings;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A pass in frames whose records are together, or each, longer than a frame. */
class PassBlockTest extends SubscriberCluster
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int QUEUES = 4;

    private final Random random = new Random(1);
    private final List<String> sent = new ArrayList<>();
    private final long[] nextOffsets = new long[QUEUES];
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RecordsDecoder records = new RecordsDecoder();
    private final JoinedBlocks blocks =
        new JoinedBlocks((sender, receiver, buffer, offset, length) -> onFrame(buffer, offset));
    private Node node;
    private Publisher publisher;
    private Member member;
    private int passedMessages;

    @BeforeEach
    void startPass()
    {
        settings = (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 2048)
            .set(BrokerContext.LARGE_SHARE, (count) -> 1);
        network.shareMemory("10.0.1.2");
        node = new Node("b1");
        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.READ | Permission.WRITE));
        publisher = node.client.addPublisher(TOPIC, node.name, 0);
        publisher.awaitConnected(TIMEOUT);
        network.tap(blocks);
        member = new Member(() -> new Subscription().topic(TOPIC)).connect(node);
        member.handler = (message) -> assertEquals(nextOffsets[message.queueId()]++, message.queueOffset());
        for (int i = 0; i < 400; i++)
        {
            burst(8, 0, 1);
        }
        passMs(5);
        passedMessages = 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1000})
    void shouldKeepMessagesOfAnyLengthInThePass(final int pollLimit)
    {
        member.limit = pollLimit;

        for (int i = 0; i < 100; i++)
        {
            burst(5, 0, 2000);
        }

        assertReceived(sent);
        assertEquals(500, passedMessages);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldRepeatAFrameThatFoundNoRoom()
    {
        member.limit = 0;
        for (int count = 0; count == passedMessages; count++)
        {
            burst(1, 900, 1000);
            passMs(1);
        }

        member.limit = 10;

        assertReceived(sent);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldEndABlockWithoutAnotherMessage()
    {
        stopInBlock();

        member.limit = 10;
        passMs(20);

        assertEquals(sent.size(), received.size());
    }

    @Test
    void shouldEndABlockBeforeItsPulls()
    {
        final NetworkSettings calm = network.settings();
        // A link that refuses half of all writes takes a short frame just after it has refused a part.
        final NetworkSettings refusing = new NetworkSettings(calm.delayMinNs(), calm.delayMeanNs(),
            calm.maxFrameLengthBytes(), calm.windowLengthBytes(), 0.5, 0, calm.connectTimeoutNs(), calm.endSeenMaxNs(),
            0, Long.MAX_VALUE, 0, 0, 0, 0);
        stopInBlock();
        member.subscribers.get(0).seek(member.subscribers.get(0).topicId(TOPIC), 0, nextOffsets[0]);
        passMs(300);

        network.settings(refusing);
        member.limit = 10;

        assertReceived(sent);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldIgnoreBlocksOfAQueueThatWasMovedBack()
    {
        member.limit = 0;
        burst(8, 300, 400);
        passMs(1);
        final long end = nextOffsets[0] + 2;
        nextOffsets[0] -= 10;

        member.subscribers.get(0).seek(member.subscribers.get(0).topicId(TOPIC), 0, nextOffsets[0]);
        member.limit = 10;

        await(() -> end == nextOffsets[0]);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldForgetABlockWithItsSession()
    {
        stopInBlock();
        member.limit = 1;
        await(() -> !blocks.isInBlock());
        stopInBlock();

        network.loseLinks("10.0.1.3");
        member.limit = 10;

        assertReceived(sent);
        passedMessages = 0;
        for (int i = 0; i < 400; i++)
        {
            burst(8, 300, 400);
        }
        assertReceived(sent);
        assertTrue(passedMessages > 0);
        assertTrue(member.events.stream().noneMatch((event) -> event.contains("INVALID")), member.events::toString);
    }

    /** Fill the link of a subscriber that takes no messages, up to the middle of the last block. */
    private void stopInBlock()
    {
        member.limit = 0;
        for (int i = 0; i < 1000 && !blocks.isInBlock(); i++)
        {
            final int before = passedMessages;
            burst(1, 1500, 2000);
            passMs(1);
            if (before == passedMessages && !blocks.isInBlock())
            {
                // The link became full between two blocks.
                member.limit = 10;
                await(() -> sent.size() == received.size());
                member.limit = 0;
            }
        }
        assertTrue(blocks.isInBlock());
    }

    private void burst(final int count, final int minLength, final int maxLength)
    {
        for (int i = 0; i < count; i++)
        {
            final String body = sent.size() + "x".repeat(random.nextInt(minLength, maxLength));
            assertTrue(publisher.offer(message(sent.size() % QUEUES, body)) > 0);
            sent.add(body);
        }
        assertTrue(publisher.awaitAnswers(TIMEOUT));
    }

    private void onFrame(final DirectBuffer buffer, final int offset)
    {
        if (RecordsDecoder.TEMPLATE_ID == header.wrap(buffer, offset).templateId() &&
            JoinedBlocks.PULL_ID == records.wrapAndApplyHeader(buffer, offset, header).pullId())
        {
            passedMessages += records.recordCount();
        }
    }
}
