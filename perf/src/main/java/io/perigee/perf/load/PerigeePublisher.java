package io.perigee.perf.load;

import io.perigee.client.MessageClaim;
import io.perigee.client.Publisher;
import io.perigee.process.RunException;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * A producer of the low-latency API.
 */
final class PerigeePublisher implements LoadPublisher
{
    private final MessageClaim claim = new MessageClaim();
    private final Publisher publisher;
    private final Attributes attributes;
    private final boolean reconnects;

    private int refusal;

    /**
     * Wrap a connected publisher.
     *
     * @param attributes null if it sends only bodies.
     * @param reconnects whether it repeats its sends in a new session, so that an election is latency and no failure.
     */
    PerigeePublisher(
        final Publisher publisher, final Attributes attributes, final AckListener ackListener, final boolean reconnects)
    {
        this.publisher = publisher;
        this.attributes = attributes;
        this.reconnects = reconnects;
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, recordLength) ->
        {
            refusal = 0 == status ? refusal : status;
            ackListener.onOffsets(0, count, queueId, queueOffset);
            ackListener.onSettled(count, 0 == status);
        });
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final long result;
        if (null != attributes)
        {
            result = publisher.offer(attributes.toMessage(buffer, offset, length));
        }
        else if (length <= publisher.maxClaimLengthBytes())
        {
            result = publisher.tryClaim(length, claim);
            if (result > 0)
            {
                claim.buffer().putBytes(claim.offset(), buffer, offset, length);
                claim.commit();
            }
        }
        else
        {
            result = publisher.offer(buffer, offset, length);
        }
        if (reconnects && Publisher.NOT_CONNECTED == result)
        {
            publisher.awaitConnected(LoadTarget.CONNECT_TIMEOUT);
            return false;
        }
        return PerigeeTarget.isSent(result, publisher);
    }

    @Override
    public int poll()
    {
        if (0 != refusal)
        {
            final ErrorCode code = ErrorCode.of(refusal);
            throw new RunException("a message was not stored: " + code.label() + " " + code.sentence());
        }
        return publisher.poll();
    }

    @Override
    public void close()
    {
        publisher.close();
    }
}
