package io.perigee.broker.append;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;

/**
 * The header of the next record of a deferred message, by the names of a plain one. Several fields have other meanings
 * there, so each feature sets them through a flyweight that names its own. Reused; part of the sequencer.
 */
public final class RecordFields
{
    public int type;
    public int topicId;
    public int queueId;
    public long queueOffset;
    public long tagHash;
    public int userFlag;
    public long bornDelayMs;
    public long bornTimestampUs;
    public SenderField sender = SenderField.NONE;
    public long producerId;
    public long producerSequence;
    public int producerEpoch;
    public int reconsumeCount;

    /** Of a copy: the lengths that it takes from its source. */
    int keysLength;
    int propertiesLength;
    int bodyLength;
    /** Of a copy: further properties, from offset 0. */
    DirectBuffer added;
    int addedLength;
    private final SenderField copiedSender = new SenderField("");

    /** Start with the fields of a stored message, without those of its producer. */
    public RecordFields copyOf(final RecordView source)
    {
        type = source.type();
        topicId = source.topicId();
        queueId = source.queueId();
        queueOffset = source.queueOffset();
        tagHash = source.tagHash();
        userFlag = source.userFlag();
        bornDelayMs = 0;
        bornTimestampUs = TimeUnit.NANOSECONDS.toMicros(source.bornTimestampNs());
        sender = copiedSender.copyOf(source);
        producerId = 0;
        producerSequence = 0;
        producerEpoch = source.originLength();
        reconsumeCount = source.reconsumeCount();
        keysLength = source.keysLength();
        propertiesLength = source.propertiesLength();
        bodyLength = source.bodyLength();
        addedLength = 0;
        return this;
    }

    /** Make it a message of a queue. */
    public RecordFields inQueue(final int newTopicId, final int newQueueId, final long newQueueOffset)
    {
        type = RecordType.MESSAGE;
        topicId = newTopicId;
        queueId = newQueueId;
        queueOffset = newQueueOffset;
        return this;
    }

    /** Give a copy further properties, in the place of so many last bytes of its own. */
    public void addProperties(final DirectBuffer properties, final int length, final int replacedLength)
    {
        added = properties;
        addedLength = length;
        propertiesLength -= replacedLength;
    }

    /** Let a copy consist of its header. */
    public void dropPayload()
    {
        sender = SenderField.NONE;
        keysLength = 0;
        propertiesLength = 0;
        bodyLength = 0;
    }

    /** Of a copy. */
    public int recordLength()
    {
        return RecordLayout.maxRecordLength(sender.length() + keysLength + propertiesLength + addedLength + bodyLength);
    }
}
