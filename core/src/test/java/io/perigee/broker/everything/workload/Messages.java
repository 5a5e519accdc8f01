package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.client.OutgoingMessage;
import io.perigee.common.message.Message;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** A message of the history in the forms of both APIs. */
final class Messages
{
    static final String SHARD = "shard";

    private static final String IMMUNITY = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    private static final String IMMUNITY_S = "15";

    static int shard(final Sent sent)
    {
        return sent.id % 5;
    }

    static OutgoingMessage outgoing(final Sent sent)
    {
        final OutgoingMessage message = new OutgoingMessage()
            .userFlag(sent.flag()).tagHash(sent.tag().hashCode()).body(new UnsafeBuffer(sent.body()), 0, sent.length)
            .keys(new UnsafeBuffer(sent.key.getBytes(US_ASCII)), 0, sent.key.length())
            .property(SHARD, Integer.toString(shard(sent)));
        if (null != sent.place)
        {
            message.queueId(sent.place.queueId());
        }
        if (waitsLong(sent))
        {
            message.property(IMMUNITY, IMMUNITY_S);
        }
        return sent.delayMs > 0 ? message.delayMs(sent.delayMs) : message;
    }

    /** Has the properties of an input. */
    static OutgoingMessage forwarded(final Sent sent, final RecordView input)
    {
        return new OutgoingMessage().queueId(sent.place.queueId()).userFlag(sent.flag())
            .properties(input.buffer(), input.propertiesOffset(), input.propertiesLength())
            .body(new UnsafeBuffer(sent.body()), 0, sent.length);
    }

    /** Lets the publisher choose the queue, which must be that of RocketMQ's selector. */
    static OutgoingMessage byKey(final Sent sent, final String broker, final int queueCount)
    {
        final OutgoingMessage message = outgoing(sent).queueByKey();
        sent.place = new Place(broker, sent.topic, Math.abs(sent.key.hashCode() % Math.max(1, queueCount)));
        return message;
    }

    static Message classic(final Sent sent)
    {
        final Message message = new Message(sent.topic, sent.tag(), sent.key, sent.body());
        message.setFlag(sent.flag());
        message.putUserProperty(SHARD, Integer.toString(shard(sent)));
        if (sent.delayMs > 0)
        {
            message.setDelayTimeMs(sent.delayMs);
        }
        if (waitsLong(sent))
        {
            message.putUserProperty(IMMUNITY, IMMUNITY_S);
        }
        return message;
    }

    /** Some transactions stay open until the faults end. */
    static boolean waitsLong(final Sent sent)
    {
        return sent.isTransactional && 0 == sent.id % 10;
    }
}
