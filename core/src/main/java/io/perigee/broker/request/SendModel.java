package io.perigee.broker.request;

/**
 * The fields of a session's last Send frame that its ShortSend frames leave out. Owned by ingress.
 */
public final class SendModel
{
    public long bornTimestampUs;
    public long producerId;
    public int producerEpoch;
    public int userFlag;

    /** Of the frame; 0 before the first one. */
    private long sequence;
    private long producerSequence;

    /** Take the fields of a Send frame, whose producer is that of an event. */
    public void set(
        final long newSequence,
        final BrokerEvent producer,
        final long newProducerSequence,
        final long newBornTimestampUs,
        final int newUserFlag)
    {
        sequence = newSequence;
        producerId = producer.producerId;
        producerEpoch = producer.producerEpoch;
        producerSequence = newProducerSequence;
        bornTimestampUs = newBornTimestampUs;
        userFlag = newUserFlag;
    }

    public boolean isSet()
    {
        return sequence > 0;
    }

    /** Of the ShortSend with a sequence. An idempotent producer's number rises with each frame. */
    public long producerSequence(final long frameSequence)
    {
        return producerSequence + (0 == producerId ? 0 : frameSequence - sequence);
    }
}
