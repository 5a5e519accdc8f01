package io.perigee.faultlab.limits;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.GroupJoinEncoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartEncoder;
import io.perigee.protocol.GroupStartReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.LeaseRequestEncoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.OffsetCommitEncoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.RunPlace;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.SendEncoder;
import io.perigee.protocol.TopicCreateEncoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import io.perigee.transport.session.SessionOptions;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/**
 * One session that stands for many producers and groups, with many requests in flight. A refusal is thrown as a
 * {@link RunException} by {@link #awaitAnswers()}.
 */
final class FrameClient implements SessionFrameHandler, AutoCloseable
{
    private static final int MAX_IN_FLIGHT = 500;

    /** Of the joins and leases, in their order. */
    final LongArrayList generations = new LongArrayList();
    /** Of the last send. */
    long queueOffset;

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[2048]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final BrokerSession session;
    private String failure;
    private int inFlight;

    FrameClient(final PerigeeClient client)
    {
        this(client, client.context().transport(), findMaster(client), Lane.REQUEST);
    }

    FrameClient(final PerigeeClient client, final ClientTransport transport, final BrokerInfo master, final Lane lane)
    {
        final ClientContext context = client.context();
        session = new BrokerSession(new SessionOptions(transport, context.nanoClock(),
            context.random()::nextLong, context.clientId(), MAX_IN_FLIGHT, FullTables.TIMEOUT.toNanos(),
            FullTables.TIMEOUT.toNanos(), context.keepAliveIntervalNs(), false), lane, this);
        session.connect(master.address(), master.name(), System.nanoTime());
        await(session::isOpen);
    }

    static BrokerInfo findMaster(final PerigeeClient client)
    {
        try (Publisher publisher = client.addPublisher("", "", 0))
        {
            publisher.awaitConnected(FullTables.TIMEOUT);
            return publisher.broker();
        }
    }

    /** The code with its sentence and its fix. */
    static String describe(final ErrorCode code)
    {
        return code + ": " + code.sentence() + ". " + code.hint();
    }

    void createTopic(final String name, final int queueCount)
    {
        write(new TopicCreateEncoder().wrapAndApplyHeader(frame, 0, header)
            .queueCount(queueCount).topicName(name).limit());
    }

    /** The member 0 is the only one of its group, and needs no leases. */
    void join(final String group, final long memberId)
    {
        write(new GroupJoinEncoder().wrapAndApplyHeader(frame, 0, header).memberId(memberId).groupName(group)
            .subscription("").limit());
    }

    /** Store the start of a group in a topic, and lease its queue 0. */
    void startAndLease(final int groupId, final int topicId)
    {
        write(new GroupStartEncoder().wrapAndApplyHeader(frame, 0, header)
            .action(GroupStartAction.STORE).groupId(groupId).topicId(topicId).startId(1).limit());
        write(new LeaseRequestEncoder().wrapAndApplyHeader(frame, 0, header).groupId(groupId).topicId(topicId).limit());
    }

    /** Commit the offset 0 of queue 0. */
    void commit(final int groupId, final int topicId, final long generation)
    {
        write(new OffsetCommitEncoder().wrapAndApplyHeader(frame, 0, header)
            .groupId(groupId).topicId(topicId).generation(generation).afterLoss(0).limit());
    }

    /** Send a body of one byte to queue 0. */
    void send(
        final int topicId, final long producerId, final long sequence, final boolean isRepeated, final String keys)
    {
        final byte[] payload = (keys + '.').getBytes(StandardCharsets.US_ASCII);
        final SendEncoder send = new SendEncoder().wrapAndApplyHeader(frame, 0, header);
        send.head().producerId(producerId).producerSequence(sequence).isRepeated(isRepeated ? 1 : 0)
            .payloadLengthBytes(payload.length);
        send.message().topicId(topicId).keysLengthBytes(keys.length());
        write(send.putPayload(payload, 0, payload.length).limit());
    }

    void addFilter(final int filterId, final String text)
    {
        write(new FilterPartEncoder().wrapAndApplyHeader(frame, 0, header).filterId(filterId)
            .lengthBytes(text.length()).putSlice(text.getBytes(StandardCharsets.US_ASCII), 0, text.length()).limit());
    }

    int poll()
    {
        return session.poll(System.nanoTime(), MAX_IN_FLIGHT);
    }

    void awaitAnswers()
    {
        await(() -> 0 == inFlight && null == failure);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        final MessageHeaderDecoder decoder = new MessageHeaderDecoder();
        switch (templateId)
        {
            case SendAckDecoder.TEMPLATE_ID ->
                new SendAckDecoder().wrapAndApplyHeader(buffer, offset, decoder).results().forEach(this::onSent);
            case RunAckDecoder.TEMPLATE_ID -> onSent(new RunAckDecoder().wrapAndApplyHeader(buffer, offset, decoder));
            case TopicReplyDecoder.TEMPLATE_ID ->
                onAnswer(new TopicReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder).status(), Limit.NONE);
            case GroupStartReplyDecoder.TEMPLATE_ID ->
                onAnswer(new GroupStartReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder).status(), Limit.NONE);
            case FilterReplyDecoder.TEMPLATE_ID ->
                onAnswer(new FilterReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder).status(), Limit.NONE);
            case OffsetReplyDecoder.TEMPLATE_ID ->
            {
                final OffsetReplyDecoder reply = new OffsetReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder);
                onAnswer(reply.status(), reply.reachedLimit());
            }
            case GroupReplyDecoder.TEMPLATE_ID ->
            {
                final GroupReplyDecoder reply = new GroupReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder);
                generations.addLong(reply.generation());
                onAnswer(reply.status(), reply.reachedLimit());
            }
            case LeaseReplyDecoder.TEMPLATE_ID ->
            {
                final LeaseReplyDecoder reply = new LeaseReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder);
                generations.addLong(reply.generation());
                onAnswer(reply.status(), reply.reachedLimit());
            }
            default ->
            {
            }
        }
        return FrameAction.CONTINUE;
    }

    @Override
    public void close()
    {
        session.close();
    }

    private void onSent(final SendAckDecoder.ResultsDecoder result)
    {
        queueOffset = result.queueOffset() + result.runLength() - 1;
        for (int i = 0; i < result.runLength(); i++)
        {
            onAnswer(result.status(), Limit.NONE);
        }
    }

    private void onSent(final RunAckDecoder ack)
    {
        for (final RunAckDecoder.PlacesDecoder place : ack.places())
        {
            queueOffset = RunPlace.queueOffset(place.queueAndOffset()) + place.runLength() - 1;
            for (int i = 0; i < place.runLength(); i++)
            {
                onAnswer(ErrorCode.OK.status(), Limit.NONE);
            }
        }
    }

    private void onAnswer(final int status, final long limit)
    {
        inFlight--;
        if (ErrorCode.OK.status() != status)
        {
            failure = describe(ErrorCode.of(status)) + " " + Limit.describe(limit);
        }
    }

    /** The fields that the next frame leaves out are 0. */
    private void write(final int length)
    {
        await(() -> inFlight < MAX_IN_FLIGHT && session.send(frame, length) > 0);
        inFlight++;
        frame.setMemory(0, length, (byte)0);
    }

    private void await(final BooleanSupplier condition)
    {
        final long endNs = System.nanoTime() + FullTables.TIMEOUT.toNanos();
        while (!condition.getAsBoolean())
        {
            Shutdown.check();
            if (null != failure || session.isIdle() || System.nanoTime() - endNs > 0)
            {
                final String reason = null != failure ? failure :
                    session.isIdle() ? describe(session.endCode()) : "the broker does not answer";
                failure = null;
                throw new RunException(reason);
            }
            if (0 == poll())
            {
                Thread.yield();
            }
        }
    }
}
