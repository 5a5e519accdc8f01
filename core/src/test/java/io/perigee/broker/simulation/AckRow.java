package io.perigee.broker.simulation;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.RunPlace;
import io.perigee.protocol.SendAckDecoder;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;

/** A row of a SendAck frame, or the row that a place of a RunAck frame stands for. */
public record AckRow(
    long sessionId,
    long requestSequence,
    int runLength,
    int status,
    int queueId,
    long queueOffset,
    long position,
    int recordLengthBytes)
{
    /** The rows of a frame; none if it is no acknowledgement. */
    public static List<AckRow> of(final DirectBuffer buffer, final int offset)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        final List<AckRow> rows = new ArrayList<>();
        if (SendAckDecoder.TEMPLATE_ID == header.templateId())
        {
            final SendAckDecoder ack = new SendAckDecoder().wrapAndApplyHeader(buffer, offset, header);
            ack.results().forEach((row) -> rows.add(new AckRow(ack.sessionId(), row.requestSequence(), row.runLength(),
                row.status(), row.queueId(), row.queueOffset(), row.position(), row.recordLengthBytes())));
        }
        else if (RunAckDecoder.TEMPLATE_ID == header.templateId())
        {
            final RunAckDecoder ack = new RunAckDecoder().wrapAndApplyHeader(buffer, offset, header);
            long sequence = ack.requestSequence();
            long position = ack.position();
            for (final RunAckDecoder.PlacesDecoder place : ack.places())
            {
                rows.add(new AckRow(ack.sessionId(), sequence, place.runLength(), ErrorCode.OK.status(),
                    RunPlace.queueId(place.queueAndOffset()), RunPlace.queueOffset(place.queueAndOffset()),
                    position, place.recordLengthBytes()));
                sequence += place.runLength();
                position += (long)place.runLength() * place.recordLengthBytes();
            }
        }
        return rows;
    }
}
