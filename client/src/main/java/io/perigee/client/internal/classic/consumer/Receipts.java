package io.perigee.client.internal.classic.consumer;

import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.classic.consumer.dispatch.Receipt;
import io.perigee.journal.record.RecordView;

import java.util.Map;
import java.util.TreeMap;

/**
 * The messages of a queue between the offset of the application and that of its subscriber, which reads ahead. For an
 * added key this range is reread, and the messages with a receipt are left out. Belongs to the I/O thread.
 * <p>
 * The parameter {@code nextOffset} is always the offset of the subscriber.
 */
final class Receipts
{
    private final TreeMap<Long, Receipt> byOffset = new TreeMap<>();
    private final QueueWindow window;
    /** The offset of the application. It follows the oldest message that is being consumed. */
    private long readOffset;
    private long lastRecallOffset = QueueWindow.UNKNOWN;

    Receipts(final QueueWindow window)
    {
        this.window = window;
    }

    /** Returns null if the message has a receipt already. */
    Receipt add(final RecordView message, final long nextOffset)
    {
        advance(nextOffset);
        final Receipt known = byOffset.get(message.queueOffset());
        if (null != known && known.isOf(message))
        {
            return null;
        }
        final Receipt receipt = new Receipt(message);
        byOffset.put(message.queueOffset(), receipt);
        return receipt;
    }

    /**
     * Recall the waiting messages, so that they come again in order with those of the added keys. Unless that order is
     * required, they stay if the application has not moved since the last recall: it might never get one.
     *
     * @return the offset from which the queue must be reread.
     */
    long rewind(final long nextOffset, final boolean isOrderly)
    {
        advance(nextOffset);
        // From the end, or a dispatcher could pass a recalled message and hand out the next one.
        byOffset.descendingMap().values().removeIf(
            isOrderly || readOffset != lastRecallOffset ? Receipt::tryRecall : Receipt::isRecalled);
        lastRecallOffset = readOffset;
        return readOffset;
    }

    /** The lowest offset that is not done. A reread puts low offsets after higher ones in the window. */
    long unfinishedOffset(final long nextOffset)
    {
        advance(nextOffset);
        return byOffset.headMap(nextOffset).entrySet().stream().filter((entry) -> !entry.getValue().isDone())
            .map(Map.Entry::getKey).findFirst().orElse(nextOffset);
    }

    private void advance(final long nextOffset)
    {
        while (!byOffset.isEmpty() && byOffset.firstKey() < nextOffset)
        {
            final long offset = byOffset.firstKey();
            final Receipt receipt = byOffset.get(offset);
            // In this order: a poll sets its offset before its messages are done.
            if (!receipt.isDone() || offset >= window.polledOffset())
            {
                readOffset = receipt.isHandedOut() ? offset + 1 : readOffset;
                return;
            }
            byOffset.remove(offset);
            readOffset = offset + 1;
        }
        readOffset = nextOffset;
    }
}
