package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.internal.lowlatency.subscribe.PolledSubscriber;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.CreditDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.MessageQueryReplyEncoder;
import io.perigee.protocol.PullEndEncoder;
import io.perigee.protocol.PullStopDecoder;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import static io.perigee.journal.record.RecordLayout.LENGTH_OFFSET;
import static io.perigee.journal.record.RecordLayout.PROPERTIES_LENGTH_OFFSET;
import static io.perigee.journal.record.RecordLayout.QUEUE_ID_OFFSET;
import static io.perigee.journal.record.RecordLayout.QUEUE_OFFSET_OFFSET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SubscriberTest extends SubscriberFixture
{
    @Test
    void shouldReadFromEarliest()
    {
        broker.store(0, "a", "b", "c");
        connect(queue0());

        assertEquals(3, subscriber.poll(collect, 10));
        assertEquals(List.of("0:a", "0:b", "0:c"), messages);
        assertEquals(0, pulls().get(0).queueOffset());
        assertEquals(TOPIC, subscriber.topicId("orders"));
        assertEquals("orders", subscriber.topic(TOPIC));
        assertEquals(4, subscriber.queueCount("orders"));
        assertEquals(3, subscriber.nextOffset(TOPIC, 0));
        assertEquals(3, subscriber.maxOffset(TOPIC, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndOnlyThePollThatItsHandlerStops(final boolean isInLogOrder)
    {
        broker.store(0, "a", "b", "c", "d", "e");
        connect(isInLogOrder ? new Subscription().topic("orders").inLogOrder() : queue0());
        final MessageHandler stopsAtSecond = (message) ->
        {
            collect.onMessage(message);
            if (1 == message.queueOffset())
            {
                ((PolledSubscriber)subscriber).stopPoll();
            }
        };

        assertEquals(2, subscriber.poll(stopsAtSecond, 10));
        assertEquals(3, subscriber.poll(stopsAtSecond, 10));
        assertEquals(List.of("0:a", "0:b", "0:c", "0:d", "0:e"), messages);
    }

    @Test
    void shouldReadFromLatestAsOfTheConnect()
    {
        broker.store(2, "a", "b");
        connect(new Subscription().topic("orders").queue(2).fromLatest());
        broker.store(2, "c");
        pollMs(10);

        assertEquals(List.of("2:c"), messages);
        assertEquals(2, pulls().get(0).queueOffset());
    }

    @Test
    void shouldStartAtATime()
    {
        broker.store(2, "a");
        final long timeMs = clock.time() + 1;
        broker.store(2, "b", "c");
        edit(MessageQueryReplyEncoder.TEMPLATE_ID, 1,
            (frame) -> new MessageQueryReplyEncoder().wrap(frame, 0).status(ErrorCode.SEARCH_BUSY.status()));
        connect(new Subscription().topic("orders").queue(2).fromTime(timeMs));
        pollMs(10);

        assertEquals(List.of("2:b", "2:c"), messages);
        assertEquals(2, sent(MessageQueryDecoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldReadAllQueuesOfSeveralTopicsWithTags()
    {
        broker.admin().createTopic("refunds", 2);
        connect(new Subscription().topic("orders").tags("x", "y").topic("refunds").queue(1).fromOffset(7));

        assertEquals(5, pulls().size());
        final List<Long> hashes = new ArrayList<>();
        pulls().get(3).tagHashes().forEach((tag) -> hashes.add(tag.tagHash()));
        assertEquals(List.of((long)"x".hashCode(), (long)"y".hashCode()), hashes);
        assertEquals(7, pulls().get(4).queueOffset());
        assertEquals(0, pulls().get(4).tagHashes().count());
        assertTrue(events.contains("connected"));
    }

    @Test
    void shouldResumeInTheMiddleOfAFrame()
    {
        broker.store(0, "a", "b", "c", "d", "e");
        connect(queue0());

        assertEquals(2, subscriber.poll(collect, 2));
        assertEquals(0, subscriber.poll(collect, 0));
        assertEquals(2, subscriber.poll(collect, 2));
        assertEquals(1, subscriber.poll(collect, 2));
        assertEquals(List.of("0:a", "0:b", "0:c", "0:d", "0:e"), messages);
    }

    @Test
    void shouldRedeliverAfterHandlerFailure()
    {
        broker.store(0, "a", "b", "c");
        connect(queue0());
        final MessageHandler failing = (message) ->
        {
            if (1 == message.queueOffset())
            {
                throw new IllegalArgumentException("handler");
            }
            collect.onMessage(message);
        };

        assertThrows(IllegalArgumentException.class, () -> subscriber.poll(failing, 10));
        assertEquals(List.of("0:a"), messages);
        pollMs(10);
        assertEquals(List.of("0:a", "0:b", "0:c"), messages);
        assertTrue(subscriber.isConnected());
    }

    @Test
    void shouldReportTooLongMessageAndSeekPastIt()
    {
        context.maxMessageLengthBytes(1024);
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_ATTRIBUTES_LENGTH, 1024));
        connect(queue0());
        broker.store(0, "a", "x".repeat(160 * 1024), "c");

        final PerigeeException failure = assertCode(ErrorCode.MESSAGE_TOO_LARGE, () -> subscriber.poll(collect, 1000));
        assertTrue(failure.getMessage().contains("message 1 of queue 0 of 'orders'"), failure.getMessage());
        assertThrows(PerigeeException.class, () -> subscriber.poll(collect, 10));
        assertTrue(subscriber.isConnected());

        subscriber.seek(TOPIC, 0, 2);
        pollMs(50);
        assertEquals(List.of("0:a", "0:c"), messages);
    }

    @Test
    void shouldGiveCreditWhenHalfIsUsed()
    {
        context.creditBytes(4096);
        connect(queue0());
        broker.store(0, Collections.nCopies(60, "x".repeat(100)).toArray(String[]::new));
        pollMs(10);
        assertTrue(messages.size() > 0 && messages.size() < 60);
        pollMs(100);

        final List<Long> limits = sent(CreditDecoder.TEMPLATE_ID).map((frame) ->
            new CreditDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder()).creditLimitBytes()).toList();
        assertEquals(60, messages.size());
        assertEquals(List.copyOf(new TreeSet<>(limits)), limits, "credit must rise");
        assertTrue(limits.size() >= 3);
        assertTrue(Collections.max(limits) - 60 * RecordLayout.recordLength(100) > 2048);
    }

    @Test
    void shouldGiveCreditOnReturnOnly()
    {
        context.creditBytes(4096);
        connect(queue0().returnsCredit(true));
        broker.store(0, Collections.nCopies(40, "x".repeat(100)).toArray(String[]::new));
        pollMs(10);
        final int arrived = messages.size();
        pollMs(10);
        assertEquals(0, sent(CreditDecoder.TEMPLATE_ID).count());
        for (int i = 0; i < arrived; i++)
        {
            subscriber.returnCredit(TOPIC, 0, RecordLayout.recordLength(100));
        }
        pollMs(10);
        assertTrue(messages.size() > arrived);
    }

    /** An application may have to commit or to send messages back before it has room again. */
    @Test
    void shouldHaveItsPositionConfirmedWithoutCredit()
    {
        context.creditBytes(4096);
        broker.store(0, "a".repeat(4096), "b", "c");
        connect(queue0().returnsCredit(true));
        pollMs(10);
        reconnect();
        assertEquals(0, pulls().get(1).creditLimitBytes());

        broker.restartFrom(broker.disk.copy());
        reconnect();
        assertEquals(1, pulls().get(2).creditLimitBytes());
    }

    @Test
    void shouldSendCreditLaterWhenThereIsNoRoom()
    {
        context.creditBytes(4096);
        connect(queue0());
        broker.store(0, Collections.nCopies(11, "x".repeat(140)).toArray(String[]::new));
        link(Lane.DELIVERY).refuse(TransportResult.BACK_PRESSURED, 0, 4);
        pollMs(10);
        assertEquals(0, sent(CreditDecoder.TEMPLATE_ID).count());
        pollMs(10);
        pollMs(10);
        assertEquals(1, sent(CreditDecoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldAssemblePartsAndRedeliverTheLastAfterHandlerFailure()
    {
        broker.store(0, "a", "b".repeat(3_000), "c");
        connect(queue0());

        assertEquals(1, subscriber.poll(collect, 1));
        assertThrows(IllegalStateException.class, () -> subscriber.poll((message) ->
        {
            throw new IllegalStateException("handler");
        }, 10));
        assertEquals(1, subscriber.poll(collect, 1));
        assertEquals(1, subscriber.poll(collect, 1));
        assertEquals(List.of("0:a", "0:" + "b".repeat(3_000), "0:c"), messages);
    }

    @Test
    void shouldReceiveTheLongRecordsOfAllQueuesInTurnsAndInOneBuffer()
    {
        for (int queueId = 0; queueId < 3; queueId++)
        {
            final String body = Integer.toString(queueId).repeat(MAX_MESSAGE_LENGTH * 3 / 4);
            broker.store(queueId, body, body);
        }
        broker.store(3, "3".repeat(3_000));
        final List<Integer> queues = new ArrayList<>();
        final Set<byte[]> buffers = new HashSet<>();

        connect(new Subscription().topic("orders"));
        passMs(1_000, () -> subscriber.poll((message) ->
        {
            assertEquals(Integer.toString(message.queueId()).repeat(message.bodyLength()), body(message));
            queues.add(message.queueId());
            buffers.add(message.buffer().byteArray());
        }, 10));

        assertEquals(3, queues.get(0));
        assertEquals(Set.of(0, 1, 2), Set.copyOf(queues.subList(1, 4)));
        assertEquals(List.of(7, 2), List.of(queues.size(), buffers.size()));
    }

    @Test
    void shouldEndSessionOnPartsThatDoNotFit()
    {
        edit(RecordPartEncoder.TEMPLATE_ID, 1, (frame) -> new RecordPartEncoder().wrap(frame, 0).recordOffset(512));
        broker.store(0, "b".repeat(3_000));
        connect(queue0());
        pollMs(20);
        assertEquals("disconnected FRAME_INVALID", events.get(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {LENGTH_OFFSET, PROPERTIES_LENGTH_OFFSET, QUEUE_ID_OFFSET, QUEUE_OFFSET_OFFSET})
    void shouldEndSessionOnInvalidOrMissingRecords(final int field)
    {
        final int record = RecordsEncoder.BLOCK_LENGTH + RecordsEncoder.recordsHeaderLength();
        edit(RecordsEncoder.TEMPLATE_ID, 1, (frame) -> frame.putShort(record + field, (short)1000));
        broker.store(0, "a");
        connect(queue0());
        pollMs(20);

        assertEquals(List.of(), messages);
        assertEquals(
            QUEUE_OFFSET_OFFSET == field ? ErrorCode.SEQUENCE_GAP : ErrorCode.FRAME_INVALID, subscriber.fault());
    }

    @Test
    void shouldSkipAndCountRemovedMessages()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_LENGTH, 1024L)
            .journal().set(JournalContext.RETENTION_LENGTH, 4L * MAX_MESSAGE_LENGTH));
        broker.store(0, "a", "b", "c");
        broker.store(1, Collections.nCopies(6, "x".repeat(MAX_MESSAGE_LENGTH)).toArray(String[]::new));
        passMs(5_000);
        // The log since the older of two snapshots always stays.
        broker.store(1, "x".repeat(MAX_MESSAGE_LENGTH));
        passMs(5_000);
        connect(queue0().fromOffset(0));
        pollMs(10);

        assertEquals(3, pulls().get(1).queueOffset());
        assertTrue(events.contains("moved orders/0 0>3 OFFSET_TOO_SMALL"), events.toString());
        assertEquals(3, subscriber.missedMessages(TOPIC, 0));
    }

    @Test
    void shouldSkipDamagedMessageAndReportItsPosition()
    {
        broker.store(0, "a", "b", "c", "d", "e");
        edit(PullEndEncoder.TEMPLATE_ID, 1, (frame) -> new PullEndEncoder().wrap(frame, 0)
            .status(ErrorCode.CORRUPT.status()).damagedPosition(70_000).damagedFile(65_536));
        connect(queue0().tags("t"));
        pollMs(16_000);

        assertEquals(5, pulls().get(1).queueOffset());
        assertTrue(events.contains("damaged orders/0 4 70000 commitlog/00000000000000065536"), events.toString());
        assertEquals(1, subscriber.missedMessages(TOPIC, 0));
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldFollowMovedOffsetAndReportIt()
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "b", "c");
        connect(queue0());
        pollMs(10);
        broker.restartFrom(backup);
        broker.store(0, "d", "e");
        reconnect();

        assertTrue(events.contains("moved orders/0 3>1 OFFSET_MOVED"), events.toString());
        assertEquals(List.of("0:a", "0:b", "0:c", "0:d", "0:e"), messages);
    }

    @Test
    void shouldResumeWithoutGapOrDuplicateAfterALostSession()
    {
        broker.store(0, "a", "b", "c", "d");
        connect(queue0());
        subscriber.poll(collect, 2);
        reconnect();

        assertEquals(List.of("0:a", "0:b", "0:c", "0:d"), messages);
        assertEquals(2, pulls().get(1).queueOffset());
        assertEquals(broker.broker().term(), pulls().get(1).lastTerm());
        assertTrue(events.contains("disconnected BROKER_UNREACHABLE"), events.toString());
    }

    @Test
    void shouldRereadFilteredMessagesAfterReconnect()
    {
        broker.store("orders", new OutgoingMessage().tagHash("t".hashCode()).body(bytes("a"), 0, 1));
        connect(queue0().tags("t"));
        broker.store(0, "b", "c", "d");
        // The report of the skipped messages, after a second, starts the long poll again.
        pollMs(17_000);
        assertEquals(2, pulls().size(), "the long poll has ended");
        assertEquals(4, pulls().get(1).queueOffset());
        assertEquals(0, pulls().get(1).lastTerm());
        reconnect();

        assertEquals(1, pulls().get(2).queueOffset());
        assertEquals(broker.broker().term(), pulls().get(2).lastTerm());
    }

    @Test
    void shouldEndBothSessionsWhenOneIsLost()
    {
        connect(queue0());
        link(Lane.DELIVERY).cut("test");
        pollMs(20);

        assertFalse(subscriber.isConnected());
        assertTrue(link(Lane.REQUEST).isClosed());
        subscriber.awaitConnected(TIMEOUT);
        assertEquals(2, pulls().size());
    }

    @Test
    void shouldExplainSessionEnd()
    {
        connect(queue0());
        edit(ConnectReplyEncoder.TEMPLATE_ID, 2,
            (frame) -> new ConnectReplyEncoder().wrap(frame, 0).previousStatus(ErrorCode.SESSION_TOO_SLOW.status()));
        reconnect();

        assertEquals(
            List.of("connected", "disconnected BROKER_UNREACHABLE", "explained SESSION_TOO_SLOW", "connected"), events);
        assertEquals(ErrorCode.SESSION_TOO_SLOW, subscriber.lastSessionEnd());
    }

    @Test
    void shouldReportSessionEndOnce()
    {
        connect(queue0());
        passMs(6_000);
        pollMs(500);

        assertEquals(List.of("connected", "disconnected SESSION_EXPIRED", "connected"), events);
    }

    @Test
    void shouldSeek()
    {
        broker.store(0, "a", "b", "c");
        connect(queue0());
        subscriber.poll((message) ->
        {
            collect.onMessage(message);
            if (2 == messages.size())
            {
                subscriber.seek(TOPIC, 0, 0);
            }
        }, 10);
        pollMs(50);

        assertEquals(List.of("0:a", "0:b", "0:a", "0:b", "0:c"), messages);
        assertEquals(1, sent(PullStopDecoder.TEMPLATE_ID).count());
        assertFalse(subscriber.seek(TOPIC, 3, 0));
    }

    @Test
    void shouldReportMissingTopicsAndQueues()
    {
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> connect(new Subscription().topic("nothing")));
        assertCode(ErrorCode.QUEUE_NOT_FOUND,
            () -> other.addSubscriber(new Subscription().topic("orders").queue(9)).awaitConnected(TIMEOUT));
    }

    @Test
    void shouldTryAnotherBroker()
    {
        List.of(broker, new Server(1)).forEach((each) -> each.isSilent = true);
        subscriber = client().addSubscriber(new Subscription().topic("without-a-route"));
        final Set<String> tried = new HashSet<>();
        passMs(20_000, () ->
        {
            subscriber.poll(collect, 1);
            tried.add(null == subscriber.broker() ? "" : subscriber.broker().name());
        });

        assertTrue(tried.containsAll(Set.of("b0", "b1")), tried.toString());
    }

    @Test
    void shouldRefuseInvalidSubscriptions()
    {
        final PerigeeClient client = client();
        for (final Subscription subscription : List.of(
            new Subscription(), new Subscription().topic("orders").commitsDelivered(true)))
        {
            assertThrows(PerigeeException.class, () -> client.addSubscriber(subscription));
        }
        assertThrows(PerigeeException.class, () -> new Subscription().queue(0));
        assertThrows(PerigeeException.class, () -> new Subscription().topic("a").topic("a"));
        assertThrows(PerigeeException.class, () -> new Subscription().topic("a").fromOffset(-1));
    }
}
