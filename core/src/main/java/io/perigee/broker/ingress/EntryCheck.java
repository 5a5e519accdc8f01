package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.LargePayload;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that the entries of a batch or step match its message count and its length, and respect the limits. It reads
 * the broker's copy, which the sender cannot change any more. Other sends always pass. Part of ingress.
 */
final class EntryCheck
{
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[StepLayout.PAYLOAD_OFFSET]);
    private final int maxMessageLength;
    private final int maxAttributesLength;

    EntryCheck(final BrokerContext ctx)
    {
        maxMessageLength = ctx.get(BrokerContext.MAX_MESSAGE_LENGTH);
        maxAttributesLength = ctx.get(BrokerContext.MAX_ATTRIBUTES_LENGTH);
    }

    ErrorCode fault(final BrokerEvent send, final DirectBuffer payload, final int offset)
    {
        return hasEntries(send) ? fault(send, payload, offset, length(send), send.messageCount) : ErrorCode.OK;
    }

    /** The header of an entry can span two pages, so each one is checked in a copy, as if it had come alone. */
    ErrorCode fault(final BrokerEvent send, final LargePayload payload)
    {
        if (!hasEntries(send))
        {
            return ErrorCode.OK;
        }

        final int length = length(send);
        final int entry = EventKind.SEND_STEP == send.kind ? StepLayout.ENTRY_OFFSET : 0;
        ErrorCode fault = ErrorCode.OK;
        int row = 0;
        for (int i = 0; i < send.messageCount; i++)
        {
            payload.getBytes(row, header, 0, Math.min(length - row, header.capacity()));
            final int entryLength = BatchEntry.check(header, entry, length - row);
            if (BatchEntry.INVALID == entryLength)
            {
                return ErrorCode.FRAME_INVALID;
            }
            fault = ErrorCode.OK == fault ? fault(send, header, 0, entry + entryLength, 1) : fault;
            row += entry + entryLength;
        }

        return length == row ? fault : ErrorCode.FRAME_INVALID;
    }

    private ErrorCode fault(
        final BrokerEvent send, final DirectBuffer buffer, final int offset, final int length, final int count)
    {
        return EventKind.SEND_STEP == send.kind ?
            StepLayout.checkMessages(buffer, offset, length, count, maxAttributesLength) :
            BatchEntry.checkAll(buffer, offset, length, count, maxMessageLength, maxAttributesLength);
    }

    private static boolean hasEntries(final BrokerEvent send)
    {
        return EventKind.SEND_STEP == send.kind || EventKind.SEND_BATCH == send.kind;
    }

    private static int length(final BrokerEvent send)
    {
        return EventKind.SEND_STEP == send.kind ? send.stepMessagesLength() : send.payloadLength;
    }
}
