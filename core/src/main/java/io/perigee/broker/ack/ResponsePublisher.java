package io.perigee.broker.ack;

import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Reply;
import io.perigee.broker.request.ReplyQueue;
import io.perigee.broker.request.Request;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RunAckEncoder;
import io.perigee.protocol.RunPlace;
import io.perigee.protocol.SendAckEncoder;
import io.perigee.transport.Link;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.IntSupplier;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Encodes the broker's answers to requests, and its unsolicited notices to clients, into the transport's buffer. Part
 * of the ack stage.
 * <ol>
 * <li>Consecutive results of sends share a SendAck frame. A reply with places is a RunAck frame, and any other answer
 *     has a frame of its own too.
 * <li>The session's notice follows when no answer is left.
 * </ol>
 * Invariants:
 * <ul>
 * <li>A reply leaves its queue only after the transport has taken its frame.
 * <li>The frames of a session have consecutive sequences.
 * </ul>
 */
final class ResponsePublisher
{
    private static final int ACK_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        SendAckEncoder.BLOCK_LENGTH + SendAckEncoder.ResultsEncoder.HEADER_SIZE;
    private static final int ACK_ROW_LENGTH = SendAckEncoder.ResultsEncoder.sbeBlockLength();
    /**
     * The offset of the session id in an outgoing frame. The frame's sequence number follows it and then, in an answer,
     * the sequence number of the request.
     */
    private static final int SESSION_ID_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int SEQUENCE_OFFSET = SESSION_ID_OFFSET + Long.BYTES;
    private static final int REQUEST_SEQUENCE_OFFSET = SEQUENCE_OFFSET + Long.BYTES;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SendAckEncoder sendAckEncoder = new SendAckEncoder();
    private final RunAckEncoder runAckEncoder = new RunAckEncoder();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[Clients.MAX_FRAME_LENGTH]);
    private final AckLevel level;
    private final IntSupplier maxIdempotentInFlight;

    ResponsePublisher(final AckLevel level, final IntSupplier maxIdempotentInFlight)
    {
        this.maxIdempotentInFlight = maxIdempotentInFlight;
        this.level = level;
    }

    /**
     * Send a session's waiting answers and then its pending notice, until the transport has no more room.
     *
     * @param session that has answers or a notice to send.
     * @return the number of requests that were answered, plus the number of notice frames that were sent.
     */
    int drain(final ClientSession session)
    {
        final ReplyQueue replies = session.replies;
        int answered = 0;
        while (!replies.isEmpty())
        {
            final int rowCount = send(session, replies.first());
            if (0 == rowCount)
            {
                break;
            }
            session.nextSendSequence++;
            answered += replies.remove(rowCount);
        }
        if (answered > 0)
        {
            session.onAnswered(answered);
        }

        return answered + sendNotice(session);
    }

    /** Send the next frame. Returns the number of rows in it, or 0 if the transport has no room. */
    private int send(final ClientSession session, final Reply first)
    {
        if (null != first.request)
        {
            return sendAnswer(session, first.request);
        }
        return first.placesLength > 0 ? sendRunAck(session, first) : sendAck(session);
    }

    private int sendRunAck(final ClientSession session, final Reply run)
    {
        if (!session.tryClaim(RunPlace.FRAME_OVERHEAD + run.placesLength))
        {
            return 0;
        }

        final Link link = session.link();
        runAckEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(run.requestSequence)
            .position(run.position)
            .level(level.ordinal())
            .maxIdempotentInFlight(maxIdempotentInFlight.getAsInt())
            .placesCount(run.placesLength / RunPlace.LENGTH);
        run.copyPlaces(link.claimedBuffer(), runAckEncoder.limit());
        link.commit();

        return 1;
    }

    private int sendAck(final ClientSession session)
    {
        final ReplyQueue replies = session.replies;
        final Link link = session.link();
        final int rowLimit = (link.maxFrameLengthBytes() - ACK_HEADER_LENGTH) / ACK_ROW_LENGTH;
        int rowCount = 0;
        Reply row = replies.first();
        while (rowCount < rowLimit && null != row && null == row.request && 0 == row.placesLength)
        {
            row = replies.after(row);
            rowCount++;
        }

        if (!session.tryClaim(ACK_HEADER_LENGTH + rowCount * ACK_ROW_LENGTH))
        {
            return 0;
        }

        final SendAckEncoder.ResultsEncoder results = sendAckEncoder
            .wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .level(level.ordinal())
            .maxIdempotentInFlight(maxIdempotentInFlight.getAsInt())
            .resultsCount(rowCount);
        row = replies.first();
        for (int i = 0; i < rowCount; i++, row = replies.after(row))
        {
            results.next()
                .requestSequence(row.requestSequence)
                .position(row.position)
                .queueOffset(row.queueOffset)
                .recordLengthBytes(row.recordLength)
                .queueId(row.queueId)
                .runLength(row.runLength)
                .status(row.status);
        }
        link.commit();

        return rowCount;
    }

    private int sendAnswer(final ClientSession session, final Request request)
    {
        final int length = request.encode(scratch, headerEncoder);
        scratch.putLong(REQUEST_SEQUENCE_OFFSET, request.sequence, LITTLE_ENDIAN);

        return offer(session, length) ? 1 : 0;
    }

    private int sendNotice(final ClientSession session)
    {
        int frames = 0;
        while (session.unsentParts > 0 && session.replies.isEmpty() && offer(session,
            session.notice.encode(session.notice.partCount() - session.unsentParts, scratch, headerEncoder)))
        {
            session.nextSendSequence++;
            session.unsentParts--;
            frames++;
        }

        return frames;
    }

    private boolean offer(final ClientSession session, final int bodyLength)
    {
        scratch.putLong(SESSION_ID_OFFSET, session.id, LITTLE_ENDIAN);
        scratch.putLong(SEQUENCE_OFFSET, session.nextSendSequence, LITTLE_ENDIAN);
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + bodyLength;
        final boolean isSent = session.offer(scratch, length);
        // Clear the reused encoding buffer. Otherwise bytes of this frame could leak to another client, in the padding
        // of a later frame.
        scratch.setMemory(0, length, (byte)0);

        return isSent;
    }
}
