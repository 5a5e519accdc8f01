package io.perigee.broker.everything.check;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.OriginProperty;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The messages of all senders, and the rules for their answers. */
public final class Sends
{
    /** Stands for a queue offset that the answer does not have. */
    public static final long NO_OFFSET = -1;

    private static final Set<ErrorCode> UNCERTAIN =
        Set.of(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.SLAVE_NOT_AVAILABLE, ErrorCode.NO_REPLY);

    /** Whether a leader acknowledges before the commit. */
    public boolean isAckEarly;
    /** Whether neighbouring messages share their tag and user flag, so that brokers pack their runs. */
    public boolean areAlike;

    private final Checker checker;
    /** The acknowledged offsets of messages that are not committed yet. */
    private final Map<Sent, Long> earlyAcks = new LinkedHashMap<>();
    private final List<Sent> messages = new ArrayList<>();
    private final Map<String, Place> queueOfKey = new HashMap<>();

    Sends(final Checker checker)
    {
        this.checker = checker;
    }

    /** @param sender names one life of a client, whose messages to one queue keep their order. */
    public Sent create(final String sender, final String topic, final int length)
    {
        messages.add(new Sent(messages.size() + 1, sender, topic, length, checker.nowMs(), areAlike));
        return messages.get(messages.size() - 1);
    }

    public int count()
    {
        return messages.size();
    }

    /** Identify a record of the log or of a search, whose body can be compressed. */
    public Sent identify(final RecordView record)
    {
        final String mark = record.property(MessageConst.PROPERTY_COMPRESSED);
        final byte[] body = null == mark ? bodyOf(record) : BodyCompression.restore(bodyOf(record), mark);
        checker.require(null != body, Verdict.INVENTED, () -> record + " is not compressed as " + mark);
        return identify(record.userFlag(), body);
    }

    /** Identify a row of a listing, which has only the start of a body of this length. */
    public Sent identifyStart(final RecordView record, final int bodyLength)
    {
        final byte[] start = bodyOf(record);
        final int id = new UnsafeBuffer(start).getInt(0);
        checker.require(id > 0 && id <= messages.size() && bodyLength == messages.get(id - 1).length,
            Verdict.INVENTED, () -> "message " + id + " was not sent with " + bodyLength + " bytes");
        final byte[] body = messages.get(id - 1).body();
        System.arraycopy(start, 0, body, 0, start.length);
        return identify(record.userFlag(), body);
    }

    /** Identify a record of the log, and note its times and sender. */
    public Sent onStamped(final RecordView record, final String topic)
    {
        final Sent sent = identify(record);
        final boolean isOriginal = sent.topic.equals(topic) && null == record.property(OriginProperty.NAME);
        checker.require(null == sent.user || !isOriginal || sent.user.contentEquals(record.sender()),
            Verdict.INVENTED, () -> "the sender '" + record.sender() + "' of " + sent);
        sent.stamps.add(stampOf(record));
        return sent;
    }

    /** A message that a handler gets must have the body that was sent, and the times and sender that are stored. */
    public Sent identifyInput(final RecordView record)
    {
        final Sent sent = identify(record);
        checker.require(sent.length == record.bodyLength(), Verdict.INVENTED, () -> "a compressed input: " + sent);
        checker.require(sent.stamps.contains(stampOf(record)),
            Verdict.INVENTED, () -> stampOf(record) + " in place of " + sent.stamps + ": " + sent);
        return sent;
    }

    /** Whether a message is in another queue than the one that producers choose for its key. */
    public boolean splitsKey(final Sent sent)
    {
        return sent.isStored() && !checker.mayChangeQueues() &&
            !sent.current().place.equals(queueOfKey.getOrDefault(sent.key, sent.current().place));
    }

    public Sent identify(final int flag, final byte[] body)
    {
        final int id = Sent.SHARED_FLAG == flag && body.length >= Long.BYTES ? new UnsafeBuffer(body).getInt(0) : flag;
        checker.require(id > 0 && id <= messages.size() && Arrays.equals(body, messages.get(id - 1).body()),
            Verdict.INVENTED, () -> "message " + id + " was not sent with these " + body.length + " bytes");
        return messages.get(id - 1);
    }

    public Sent message(final int id)
    {
        return messages.get(id - 1);
    }

    public void onAcknowledged(final Sent sent, final long offset)
    {
        checker.note(() -> "acknowledged " + sent.id);
        if (isAckEarly && sent.records.isEmpty())
        {
            earlyAcks.put(sent, offset);
            return;
        }

        final Predicate<Stored> counts =
            (each) -> sent.topic.equals(each.topic.name) && (!each.isTakenBack || each.mayBeLost);
        checker.require(null != sent.last(counts), Verdict.LOST, () -> "acknowledged, and not committed: " + sent);
        final Stored record = sent.records.stream().filter(counts)
            .filter((each) -> NO_OFFSET == offset || offset == each.offset).findFirst().orElse(null);
        checker.require(null != record, Verdict.MISPLACED, () -> "acknowledged at " + offset + ": " + sent);
        record.isPromised = true;
        sent.isAcknowledged = true;
        if (sent.isKeyed && !checker.mayChangeQueues())
        {
            final Place usual = queueOfKey.computeIfAbsent(sent.key, (key) -> record.place);
            checker.require(usual.equals(record.place), Verdict.MISPLACED, () -> "its key is in " + usual + ": " +
                sent);
        }
        if (isOrdered(sent) && !record.isTakenBack)
        {
            for (final Stored other : record.topic.queue(record.place.queueId()))
            {
                if (other.sent.id < sent.id != other.offset < record.offset && isOrdered(other.sent))
                {
                    checker.require(
                        !sent.sender.equals(other.sent.sender), Verdict.REORDERED, () -> sent + " and " + other.sent);
                }
            }
        }
    }

    public void onFailed(final Sent sent, final ErrorCode code)
    {
        checker.note(() -> "failed " + sent.id + " of " + sent.sender + ": " + code);
        if (!UNCERTAIN.contains(code))
        {
            checker.onRefused(sent.sender, code);
            onRefused(sent, code);
        }
    }

    /** A send is refused for a known reason, and must never be stored. */
    public void onRefused(final Sent sent, final ErrorCode code)
    {
        sent.refusal = code;
        checker.require(null == sent.current(), Verdict.UNWANTED, () -> "refused with " + code + ": " + sent);
    }

    /** The commit or rollback of a transaction is refused. */
    public void onEndFailed(final Sent sent, final ErrorCode code)
    {
        final Stored record = sent.current();
        if (null != record && !record.isGone() && !UNCERTAIN.contains(code))
        {
            checker.onRefused("the end of " + sent, code);
        }
    }

    public void onRecallSent(final Sent sent)
    {
        sent.recallCount++;
    }

    public void onRecalled(final Sent sent)
    {
        checker.note(() -> "recalled " + sent.id);
        final Stored record = sent.current();
        if (null != record)
        {
            checker.require(record.isWaiting(), Verdict.UNWANTED, () -> "recalled after its delivery: " + sent);
            sent.recallPosition = record.topic.log.endPosition;
        }
    }

    /** The message must be delivered, unless another recall has succeeded. */
    public void onRecallTooLate(final Sent sent)
    {
        sent.recallCount--;
    }

    /** The handle of a message that still waits is valid. */
    public void onRecallInvalid(final Sent sent)
    {
        final Stored record = sent.current();
        checker.require(null == record || !record.isWaiting() || record.isGone() || sent.recallCount > 1 ||
            checker.nowMs() >= sent.sentMs + sent.delayMs, Verdict.REFUSED, () -> "the recall of " + sent);
    }

    void onStored(final Sent sent)
    {
        if (earlyAcks.containsKey(sent))
        {
            onAcknowledged(sent, earlyAcks.remove(sent));
        }
    }

    Stream<Violation> debts()
    {
        return Stream.concat(messages.stream().map(Sends::debt).filter(Objects::nonNull),
            earlyAcks.keySet().stream().map((sent) -> new Violation(Verdict.LOST, "never committed: " + sent)));
    }

    private static Violation debt(final Sent sent)
    {
        final Stored record = sent.current();
        if (null == record)
        {
            return null == sent.previous || null == sent.previous.current() ?
                null : new Violation(Verdict.TORN, "the batch ends with " + sent.previous);
        }

        final boolean isWanted = sent.isTransactional ? Boolean.TRUE.equals(sent.isCommitted) : 0 == sent.recallCount;
        return isWanted && record.isWaiting() && !record.isGone() ?
            new Violation(Verdict.LOST, "never enters its queue: " + sent) : null;
    }

    private static boolean isOrdered(final Sent sent)
    {
        return sent.isAcknowledged && (null != sent.place || sent.isKeyed) && !sent.isDeferred();
    }

    private static List<Object> stampOf(final RecordView record)
    {
        return List.of(record.bornTimestampNs(), record.storeTimestampNs(), record.sender().toString());
    }

    private static byte[] bodyOf(final RecordView record)
    {
        final byte[] body = new byte[record.bodyLength()];
        record.buffer().getBytes(record.bodyOffset(), body);
        return body;
    }
}
