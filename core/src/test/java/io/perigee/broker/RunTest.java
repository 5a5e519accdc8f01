package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.simulation.AckRow;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.SendEncoder;
import io.perigee.protocol.ShortSendEncoder;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends that arrive together have the outcome that they would have had alone.
 */
class RunTest
{
    private static final long BORN_US = 1_700_000_000_000_000L;
    private static final int OK = ErrorCode.OK.status();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldAnswerAndDeliverAsIfEachMessageHadComeAlone(final long seed)
    {
        final List<Send> sends = sends(new Random(seed), seed % 2 * 77);
        try (Side alone = new Side(); Side runs = new Side())
        {
            final List<Ack> expected = alone.send(sends, () -> 1);
            final Random bursts = new Random(seed);
            final List<Ack> acks = runs.send(sends, () -> 1 + bursts.nextInt(40));
            assertEquals(outcomes(expected), outcomes(acks), "seed " + seed);
            for (int queueId = 0; queueId < 2; queueId++)
            {
                assertEquals(alone.read(queueId, expected), runs.read(queueId, acks), "seed " + seed);
            }

            assertTrue(runs.length() < alone.length(), "batch records are shorter");
        }
    }

    @Test
    void shouldAnswerRunOfSeveralQueuesWithOneFrame()
    {
        try (Side side = new Side())
        {
            side.send(alternating(30), () -> 30);
            side.runAckCount = 0;
            side.send(alternating(30), () -> 30);

            assertEquals(1, side.runAckCount);
        }
    }

    @Test
    void shouldKeepPlacesWhileLinkIsFullAndDivideThemAmongFrames()
    {
        try (Side side = new Side())
        {
            side.window = 1000;
            side.connect();
            final List<Send> sends = alternating(900);
            side.producer.link().room(0);
            sends.forEach((send) -> side.write(send, (encoder) -> {}));
            side.fixture.runUntilIdle();
            assertNull(side.producer.reply());

            side.producer.link().room(Integer.MAX_VALUE);
            final List<Ack> acks = side.acks(sends.size());
            assertEquals(sends.size(), side.read(0, acks).size() + side.read(1, acks).size());
            assertTrue(side.runAckCount > 6 && side.runAckCount < 20, side.runAckCount + " frames");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 40, 99, 150})
    void shouldJoinMessagesThatComeInParts(final int partLength)
    {
        final List<Send> sends = sends(new Random(partLength), partLength % 2 * 77);
        try (Side alone = new Side(); Side runs = new Side())
        {
            final List<Ack> expected = alone.send(sends, () -> 1);
            runs.partLength = partLength;
            final List<Ack> acks = runs.send(sends, () -> 30);
            assertEquals(outcomes(expected), outcomes(acks));
            assertEquals(alone.read(0, expected), runs.read(0, acks));
            assertEquals(alone.read(1, expected), runs.read(1, acks));

            assertTrue(runs.length() < alone.length(), "batch records are shorter");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldTreatShortSendsLikeFullOnes(final long seed)
    {
        final List<Send> sends = sends(new Random(seed), seed % 2 * 77);
        for (final int burstLength : new int[]{1, 30})
        {
            try (Side full = new Side(); Side shortened = new Side())
            {
                shortened.isShortening = true;
                final List<Ack> acks = full.send(sends, () -> burstLength);

                assertEquals(acks, shortened.send(sends, () -> burstLength), "seed " + seed);
                assertEquals(full.read(0, acks), shortened.read(0, acks), "seed " + seed);
                assertEquals(full.read(1, acks), shortened.read(1, acks), "seed " + seed);
                assertTrue(shortened.shortCount > sends.size() / 2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldReadDamagedShortSendInRunAsAlone(final long seed)
    {
        final Set<List<String>> distinct = new HashSet<>();
        try (Side alone = new Side(); Side runs = new Side())
        {
            for (int round = 0; round < 150; round++)
            {
                final List<String> answers = alone.sendDamaged(new Random(1000 * seed + round), true);
                assertEquals(answers, runs.sendDamaged(new Random(1000 * seed + round), false), "round " + round);
                distinct.add(answers.stream().map((answer) -> answer.split(" ")[0]).toList());
            }
            assertEquals(alone.read(0, alone.allAcks()), runs.read(0, runs.allAcks()));
        }
        assertTrue(distinct.size() >= 4, distinct.toString());
    }

    @Test
    void shouldEndSessionAtShortSendWithoutModelOrAfterGap()
    {
        try (Side side = new Side())
        {
            final Send send = new Send(1, 0, 0, 0, BORN_US, 0, 0, 0, 0, new byte[10]);
            side.producer.deliver(side.encodeShort(send, send));
            assertEquals(ErrorCode.REQUEST_INVALID.status(), side.producer.closeStatus());

            side.connect();
            side.write(send, (encoder) -> {});
            side.producer.nextSequence++;
            side.producer.deliver(side.encodeShort(send, send));
            side.acks(1);
            assertEquals(ErrorCode.SEQUENCE_GAP.status(), side.producer.closeStatus());
        }
    }

    @Test
    void shouldStoreMessagesOfTwoFramesInOneRecord()
    {
        try (Side side = new Side())
        {
            side.partLength = 1200;
            final Send send = new Send(1, 0, 0, 0, BORN_US, 0, 0, 0, 0, new byte[2048]);
            side.send(List.of(send, send), () -> 2);

            final List<Ack> acks = side.send(List.of(send, send, send), () -> 3);
            assertEquals(BatchLayout.entryLength(false, 2048), acks.get(2).position - acks.get(1).position);
        }
    }

    @Test
    void shouldAnswerRepeatsOfBatchRecordAfterKill()
    {
        final List<Send> sends = new ArrayList<>();
        for (int i = 0; i < 30; i++)
        {
            sends.add(new Send(1, i / 20, 0, 0, BORN_US, 77, i, 0, 0, new byte[10]));
        }
        try (Side side = new Side())
        {
            final List<Ack> acks = side.send(sends, () -> 10);
            assertEquals(24, acks.get(19).position - acks.get(18).position);

            side.fixture.killAndStart();
            side.connect();
            assertEquals(acks, side.send(sends, () -> 30));
            assertEquals(20, side.read(0, acks).size());
        }
    }

    @Test
    void shouldStoreRunUpToInvalidFrame()
    {
        final List<Consumer<SendEncoder>> faults = List.of(
            (send) -> send.message().keysLengthBytes(-1),
            (send) -> send.message().keysLengthBytes(6).propertiesLengthBytes(5),
            (send) -> send.message().keysLengthBytes(Integer.MAX_VALUE).propertiesLengthBytes(Integer.MAX_VALUE),
            (send) -> send.head().payloadLengthBytes(9),
            (send) -> send.head().producerSequence(-1),
            (send) -> send.sessionId(-5),
            (send) -> send.sequence(1),
            (send) -> send.head().payloadLengthBytes(900).buffer().putInt(send.limit() - 14, 900));
        for (final Consumer<SendEncoder> fault : faults)
        {
            try (Side side = new Side())
            {
                final Send send = new Send(1, 0, 0, 0, BORN_US, 0, 0, 0, 0, new byte[10]);
                side.write(send, (encoder) -> {});
                side.write(send, (encoder) -> {});
                side.write(send, fault);
                side.write(send, (encoder) -> {});

                final List<Ack> acks = side.acks(2);
                assertTrue(OK != side.producer.closeStatus());
                assertEquals(2, side.read(0, acks).size());
            }
        }
    }

    @Test
    void shouldAnswerEachMessageOfRunThatSlavesLack()
    {
        try (Side side = new Side())
        {
            final List<Send> sends = List.of(
                new Send(1, 0, 0, 0, BORN_US, 0, 0, 0, 0, new byte[8]),
                new Send(1, 0, 0, 0, BORN_US, 0, 0, 0, 0, new byte[8]));
            side.send(sends, () -> 2);
            side.fixture.requireSlaves(1);
            side.fixture.pass(2_500_000_000L);
            side.connect();

            final List<Ack> acks = side.send(sends, () -> 2);
            final int status = ErrorCode.SLAVE_NOT_AVAILABLE.status();
            assertEquals(List.of(status + " 0 2", status + " 0 3"), outcomes(acks));
            assertEquals(16, acks.get(1).position - acks.get(0).position);
            assertEquals(List.of(status + " 0 4", status + " 1 0"), outcomes(side.send(alternating(2), () -> 2)));
        }
    }

    private static List<Ack> expand(final List<AckRow> rows)
    {
        return rows.stream().flatMap((row) -> IntStream.range(0, row.runLength()).mapToObj((i) -> new Ack(
            row.status(), row.queueId(), row.queueOffset() + i, row.position() + (long)i * row.recordLengthBytes())))
            .toList();
    }

    private static List<String> outcomes(final List<Ack> acks)
    {
        return acks.stream().map((ack) -> ack.status + " " + ack.queueId + " " + ack.queueOffset).toList();
    }

    /** Mostly like the message before; sometimes refused, a duplicate, or born at a distant time. */
    private static List<Send> sends(final Random random, final long producerId)
    {
        final List<Send> sends = new ArrayList<>();
        int length = 100;
        for (int i = 0; i < 300; i++)
        {
            final int odds = i / 100 == 1 ? 60 : 5;
            length = 0 == random.nextInt(odds) ? random.nextInt(200) : length;
            final byte[] payload = new byte[length];
            random.nextBytes(payload);
            final int keysLength = 0 == random.nextInt(odds) ? random.nextInt(length + 1) : 0;
            final long bornUs = BORN_US + (0 == random.nextInt(50) ? random.nextLong() >> 14 : random.nextInt(9) - 4);
            sends.add(new Send(
                0 == random.nextInt(80) ? 9 : 1,
                0 == random.nextInt(80) ? 65_536 * random.nextInt(2) + 2 * random.nextInt(2) : pick(random, odds) & 1,
                pick(random, odds),
                pick(random, odds),
                bornUs,
                producerId,
                0 == producerId ? 0 : 0 == random.nextInt(80) ? Math.max(0, i - 3) : i,
                keysLength,
                0 == random.nextInt(odds) ? random.nextInt(length - keysLength + 1) : 0,
                payload));
        }
        return sends;
    }

    /** Short messages of several lengths, for both queues in turn. */
    private static List<Send> alternating(final int count)
    {
        return IntStream.range(0, count)
            .mapToObj((i) -> new Send(1, i % 2, 0, 0, BORN_US, 0, 0, 0, 0, new byte[i % 20])).toList();
    }

    private static int pick(final Random random, final int odds)
    {
        return 0 == random.nextInt(odds) ? random.nextInt() : 0;
    }

    private record Send(
        int topicId,
        int queueId,
        int tagHash,
        int userFlag,
        long bornUs,
        long producerId,
        long producerSequence,
        int keysLength,
        int propertiesLength,
        byte[] payload)
    {
    }

    private record Ack(int status, int queueId, long queueOffset, long position)
    {
    }

    private static final class Side implements AutoCloseable
    {
        final BrokerFixture fixture;
        final ArrayDeque<Long> unanswered = new ArrayDeque<>();
        final List<AckRow> rows = new ArrayList<>();
        TestClient producer;
        int window = 32;
        int runAckCount;
        boolean isShortening;
        int shortCount;
        Send model;
        long modelSequence;
        int partLength = Integer.MAX_VALUE;

        Side()
        {
            fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.set(BrokerContext.TRACE_INTERVAL, 0));
            connect();
        }

        void connect()
        {
            producer = new TestClient(fixture, Lane.REQUEST);
            producer.connect(Lane.REQUEST, window);
            producer.sessionId =
                new ConnectReplyDecoder().wrapAndApplyHeader(producer.reply(), 0, producer.replyHeader()).sessionId();
        }

        long length()
        {
            return fixture.positions().append().get();
        }

        List<Ack> send(final List<Send> sends, final IntSupplier burstLength)
        {
            final List<Ack> acks = new ArrayList<>();
            while (acks.size() < sends.size())
            {
                final int count = Math.min(burstLength.getAsInt(), sends.size() - acks.size());
                sends.subList(acks.size(), acks.size() + count).forEach((send) -> write(send, (encoder) -> {}));
                acks.addAll(acks(count));
                assertNull(producer.reply());
            }
            return acks;
        }

        void write(final Send send, final Consumer<SendEncoder> change)
        {
            final int length = send.payload.length;
            unanswered.add(producer.nextSequence);
            if (isShortening && null != model && followsModel(send))
            {
                shortCount++;
                producer.deliver(encodeShort(model, send));
                return;
            }

            model = send;
            modelSequence = producer.nextSequence;
            final SendEncoder encoder = new SendEncoder().wrapAndApplyHeader(producer.buffer, 0, producer.header)
                .sessionId(producer.sessionId).sequence(producer.nextSequence++)
                .putPayload(send.payload, 0, Math.min(length, partLength));
            encoder.head().bornTimestampUs(send.bornUs).producerId(send.producerId).producerEpoch(0)
                .producerSequence(Math.max(send.producerSequence, ~send.producerSequence))
                .isRepeated(send.producerSequence < 0 ? 1 : 0).payloadLengthBytes(length);
            encoder.message().topicId(send.topicId).queueId(send.queueId).tagHash(send.tagHash)
                .userFlag(send.userFlag).keysLengthBytes(send.keysLength).propertiesLengthBytes(send.propertiesLength);
            change.accept(encoder);
            producer.deliver(encoder.encodedLength());
            for (int offset = partLength; offset < length; offset += partLength)
            {
                producer.sendPart(
                    offset, Arrays.copyOfRange(send.payload, offset, Math.min(length, offset + partLength)));
            }
        }

        boolean followsModel(final Send send)
        {
            final long distance = 0 == send.producerId ? 0 : producer.nextSequence - modelSequence;
            return send.userFlag == model.userFlag && send.producerSequence == model.producerSequence + distance &&
                Math.abs(send.bornUs - model.bornUs) <= Short.MAX_VALUE && send.queueId == (char)send.queueId;
        }

        /** Returns the length after the message header. */
        int encodeShort(final Send before, final Send send)
        {
            return new ShortSendEncoder().wrapAndApplyHeader(producer.buffer, 0, producer.header)
                .sequence((int)producer.nextSequence++).tagHash(send.tagHash)
                .topicId(send.topicId).queueId(send.queueId).bornOffsetUs((short)(send.bornUs - before.bornUs))
                .keysLengthBytes((short)send.keysLength).propertiesLengthBytes((short)send.propertiesLength)
                .putPayload(send.payload, 0, send.payload.length).encodedLength();
        }

        /** In a new session, follow a send with a damaged short one. Returns the outcomes and the session's end. */
        List<String> sendDamaged(final Random random, final boolean isAlone)
        {
            final Send send = new Send(1, 0, 0, 0, BORN_US, 0, 0, 3, 4, new byte[20]);
            connect();
            write(send, (encoder) -> {});
            if (isAlone)
            {
                fixture.runUntilIdle();
            }
            final int length = encodeShort(send, send);
            final int headerLength = MessageHeaderEncoder.ENCODED_LENGTH + length - send.payload.length;
            for (int i = random.nextInt(2); i >= 0; i--)
            {
                producer.buffer.putByte(random.nextInt(headerLength), (byte)(random.nextInt() >> random.nextInt(32)));
            }
            producer.deliver(0 == random.nextInt(8) ? random.nextInt(length) : length);

            final List<String> answers = new ArrayList<>();
            for (MutableDirectBuffer frame = producer.reply(); null != frame; frame = producer.reply())
            {
                if (CloseSessionDecoder.TEMPLATE_ID == producer.templateId(frame))
                {
                    answers.add("end" +
                        new CloseSessionDecoder().wrapAndApplyHeader(frame, 0, producer.replyHeader()).status());
                }
                rows.addAll(AckRow.of(frame, 0));
                answers.addAll(outcomes(expand(AckRow.of(frame, 0))));
            }
            producer.link().close();
            return answers;
        }

        List<Ack> allAcks()
        {
            return expand(rows);
        }

        List<Ack> acks(final int count)
        {
            final List<Ack> acks = new ArrayList<>();
            while (acks.size() < count)
            {
                final MutableDirectBuffer frame = producer.reply();
                runAckCount += RunAckDecoder.TEMPLATE_ID == producer.templateId(frame) ? 1 : 0;
                for (final AckRow row : AckRow.of(frame, 0))
                {
                    rows.add(row);
                    assertTrue(OK == row.status() || 1 == row.runLength());
                    for (int i = 0; i < row.runLength(); i++)
                    {
                        assertEquals(unanswered.remove(), row.requestSequence() + i);
                    }
                    acks.addAll(expand(List.of(row)));
                }
            }
            assertEquals(count, acks.size());
            return acks;
        }

        /** The messages of a queue, each of which must be at the position of its acknowledgement. */
        List<String> read(final int queueId, final List<Ack> acks)
        {
            final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
            consumer.pullQueue(1, queueId);
            final List<String> messages = new ArrayList<>();
            for (DirectBuffer frame = consumer.reply(); null != frame; frame = consumer.reply())
            {
                final RecordsDecoder records =
                    new RecordsDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader());
                int offset = records.limit() + RecordsDecoder.recordsHeaderLength();
                for (int i = 0; i < records.recordCount(); i++)
                {
                    final RecordView view = new RecordView().wrap(frame, offset);
                    assertTrue(acks.contains(new Ack(OK, queueId, view.queueOffset(), view.position())));
                    messages.add(describe(view));
                    offset += view.length();
                }
            }
            return messages;
        }

        private static String describe(final RecordView view)
        {
            final byte[] payload = new byte[view.keysLength() + view.propertiesLength() + view.bodyLength()];
            view.buffer().getBytes(view.keysOffset(), payload);

            return List.of(view.type(), view.length(), view.term(), view.topicId(), view.queueId(), view.queueOffset(),
                view.tagHash(), view.userFlag(), view.bornTimestampNs(), view.producerId(), view.producerSequence(),
                view.keysLength(), view.propertiesLength()) + HexFormat.of().formatHex(payload);
        }

        @Override
        public void close()
        {
            fixture.close();
            assertEquals(List.of(), fixture.errors);
        }
    }
}
