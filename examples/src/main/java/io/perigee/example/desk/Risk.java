package io.perigee.example.desk;

import io.perigee.client.FeedStatus;
import io.perigee.client.MessageHandler;
import io.perigee.journal.record.RecordView;

import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Records who has entered each order and when, and cancels the orders of an instance of the feed that has ended.
 */
final class Risk implements MessageHandler
{
    private final Map<Integer, List<String>> ordersByEpoch = new HashMap<>();
    private final String feed;
    private final PrintStream out;
    private long endedAt;

    Risk(final String feed, final PrintStream out)
    {
        this.feed = feed;
        this.out = out;
    }

    @Override
    public void onMessage(final RecordView message)
    {
        final FeedStatus status = FeedStatus.of(message);
        if (null == status)
        {
            onOrder(message);
        }
        else if (feed.equals(status.name()) && !status.isOpen())
        {
            out.printf("instance %d is %s: cancelling %s%n", status.epoch(), status.state().label(),
                ordersByEpoch.getOrDefault(status.epoch(), List.of()));
            ordersByEpoch.remove(status.epoch());
            endedAt = status.position();
        }
    }

    /** The last order of the last instance that has ended. */
    long endedAt()
    {
        return endedAt;
    }

    private void onOrder(final RecordView message)
    {
        final String order = message.buffer().getStringWithoutLengthAscii(message.bodyOffset(), message.bodyLength());
        ordersByEpoch.computeIfAbsent(FeedStatus.epochOf(message), (epoch) -> new ArrayList<>()).add(order);
        out.printf("%s from %s, offered at %s, stored %d us later%n", order,
            message.sender().isEmpty() ? "a client without a certificate" : message.sender(),
            Instant.EPOCH.plusNanos(message.bornTimestampNs()),
            TimeUnit.NANOSECONDS.toMicros(message.storeTimestampNs() - message.bornTimestampNs()));
    }
}
