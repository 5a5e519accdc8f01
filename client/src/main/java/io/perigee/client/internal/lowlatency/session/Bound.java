package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.internal.shared.Period;
import io.perigee.protocol.MessageQueryReplyDecoder;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The place at which a period starts or ends, in one queue or in all queues of a topic.
 *
 * @param queueOffset   of the first message after it, in one queue.
 * @param firstPosition in the log, which no message after it precedes.
 * @param lastPosition  of the last message before it; negative for none.
 * @param openMs        0 if no further message can precede it; otherwise the time after which to search again.
 * @param isCut         whether retention may have removed messages after it.
 * @param logStartUs    store time of the first record of the log; the highest number if it is not known.
 */
public record Bound(
    long queueOffset, long firstPosition, long lastPosition, long openMs, boolean isCut, long logStartUs)
{
    /** In place of a queue id. */
    public static final int ALL_QUEUES = -1;
    /** In place of an offset: the end of each queue. */
    public static final long LATEST = Long.MAX_VALUE;

    /** The answer must have the status OK. */
    public static Bound of(final Answer answer)
    {
        final MessageQueryReplyDecoder reply = answer.found();
        final MessageQueryReplyDecoder.MessagesDecoder rows = reply.messages();
        if (!rows.hasNext())
        {
            throw new Answer.Unexpected(MessageQueryReplyDecoder.TEMPLATE_ID);
        }

        return new Bound(rows.next().queueOffset(), rows.position(), reply.lastPosition(), reply.ageMs(),
            0 != reply.cut(), rows.storeTimestampUs());
    }

    public boolean isFinal()
    {
        return 0 == openMs;
    }

    /** @param startNs the time of the start; 0 for a start at an offset. */
    public String explainCut(final String topic, final long startNs)
    {
        return "retention has removed messages of '" + topic + "' " +
            (0 == startNs ? "after its start" : "that may follow " + Period.instant(startNs)) +
            (Long.MAX_VALUE == logStartUs ?
            "" : "; the log is complete from " + Instant.EPOCH.plus(logStartUs + 1, ChronoUnit.MICROS));
    }
}
