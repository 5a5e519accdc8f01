package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Checker;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Bookmark;
import io.perigee.client.internal.lowlatency.relay.BookmarkMessage;
import io.perigee.client.internal.lowlatency.relay.OriginMark;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the copies in the target's log with the source's log. At each bookmark, the copies of its step must be
 * exactly the messages between the last copy and that bookmark, in their order and with their fields. Only a reset or
 * the first bookmark may start elsewhere.
 */
final class RelayHistory
{
    static final String NAME = "site";
    static final List<RelaySetup.Topic> TOPICS = List.of(
        new RelaySetup.Topic(World.ORDERS, "orders-copy"), new RelaySetup.Topic(World.TRADES, "trades-copy"));

    final BrokerLog source;
    final BrokerLog target;

    private final Checker checker;
    private final List<Original> originals = new ArrayList<>();
    /** The source's messages before each loss. An instance may have read them, and store its copies later. */
    private final List<List<Original>> formerOriginals = new ArrayList<>();
    private final List<Fields> openCopies = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();
    private int originalCount;

    private record Fields(Sent sent, String topic, int queueId, long tagHash, long bornNs, String keys, String shard)
    {
    }

    /** @param recordIndex among the records of its send. */
    private record Original(Fields fields, long position, int recordIndex, int number)
    {
        boolean isGone()
        {
            return fields.sent.records.get(recordIndex).isGone();
        }
    }

    /**
     * A stored bookmark.
     *
     * @param nextPosition of the source, from which on no message is copied.
     * @param last         the last copied message since the start or the last reset; null for none.
     * @param waivedCount  messages with a lower number may be missing if they are gone, because of that reset.
     */
    private record Place(long targetPosition, long nextPosition, Original last, int waivedCount)
    {
    }

    RelayHistory(final Checker checker, final String sourceBroker, final String targetBroker)
    {
        this.checker = checker;
        source = checker.log(sourceBroker);
        target = checker.log(targetBroker);
        source.taps.add(new SourceTap());
        target.taps.add(new TargetTap());
    }

    /** The first message that is still to be copied; null if there is none. */
    Sent firstMissing()
    {
        final Place place = places.isEmpty() ? new Place(0, 0, null, originalCount) : places.get(places.size() - 1);
        return expected(originals, place, Long.MAX_VALUE).filter((original) -> !isWaived(original, place))
            .map((original) -> original.fields.sent).findFirst().orElse(null);
    }

    boolean hasBookmark()
    {
        return !places.isEmpty();
    }

    private static Stream<Original> expected(final List<Original> log, final Place from, final long endPosition)
    {
        return log.stream().filter((it) -> it.position >= from.nextPosition && it.position < endPosition);
    }

    private static boolean isWaived(final Original original, final Place place)
    {
        return original.number < place.waivedCount && original.isGone();
    }

    private void onBookmark(final BookmarkMessage message, final long position)
    {
        final Bookmark bookmark = message.bookmark();
        final long endPosition = 0 == bookmark.term() ? bookmark.position() : bookmark.position() + 1;
        checker.note(() -> "the relay stores " + bookmark + " with " + openCopies.size() + " copies");
        if (places.isEmpty() || message.isReset())
        {
            checker.require(openCopies.isEmpty(), Verdict.INVENTED, () -> "a first bookmark has " + openCopies);
            checker.require(message.isReset() || 0 == bookmark.term(), Verdict.SKIPPED, () -> "start at " + bookmark);
            places.add(new Place(position, endPosition, null, originalCount));
            return;
        }

        final Place from = places.get(places.size() - 1);
        final Optional<List<Original>> copied = Stream.concat(Stream.of(originals), formerOriginals.stream())
            .filter((log) -> null == from.last || log.contains(from.last))
            .map((log) -> expected(log, from, endPosition)
            .filter((it) -> !isWaived(it, from) || openCopies.contains(it.fields)).toList())
            .filter((range) -> range.stream().map(Original::fields).toList().equals(openCopies)).findFirst();
        checker.require(copied.isPresent(), verdict(from, endPosition), () -> "the step up to " + bookmark + " has " +
            openCopies + ", and not " + expected(originals, from, endPosition).toList());

        final Original last = copied.get().isEmpty() ? from.last : copied.get().get(copied.get().size() - 1);
        places.add(
            new Place(position, last == from.last ? from.nextPosition : last.position + 1, last, from.waivedCount));
        openCopies.clear();
    }

    private Verdict verdict(final Place from, final long endPosition)
    {
        final long expectedCount = expected(originals, from, endPosition).count();
        if (expectedCount == openCopies.size())
        {
            return Verdict.INVENTED;
        }
        return expectedCount < openCopies.size() ? Verdict.DOUBLED : Verdict.SKIPPED;
    }

    private Fields fields(final String sourceTopic, final RecordView message)
    {
        return new Fields(checker.sends.identify(message), sourceTopic, message.queueId(), message.tagHash(),
            message.bornTimestampNs(),
            message.buffer().getStringWithoutLengthAscii(message.keysOffset(), message.keysLength()),
            message.property(Messages.SHARD));
    }

    private final class SourceTap implements BrokerLog.Tap
    {
        @Override
        public boolean onMessage(final String topic, final RecordView message, final long position)
        {
            if (TOPICS.stream().anyMatch((copied) -> copied.source().equals(topic)))
            {
                // Only an entry of a batch record has a position of its own in the log.
                final long distance = message.position() - position;
                final Fields fields = fields(topic, message);
                originals.add(new Original(fields, position + (distance > 0 && distance < BatchLayout.MAX_LENGTH ?
                    distance : 0), fields.sent.records.size(), originalCount++));
            }
            return false;
        }

        @Override
        public void onTakenBack(final long position)
        {
            formerOriginals.add(List.copyOf(originals));
            originals.removeIf((original) -> original.position >= position);
        }
    }

    private final class TargetTap implements BrokerLog.Tap
    {
        @Override
        public boolean onMessage(final String topic, final RecordView message, final long position)
        {
            if (topic.equals(NAME + "%bookmark"))
            {
                onBookmark(BookmarkMessage.decode(message), position);
                return true;
            }
            return TOPICS.stream().filter((copied) -> copied.target().equals(topic)).anyMatch((copied) ->
            {
                final String origin = String.valueOf(message.property(OriginMark.NAME));
                checker.require(origin.matches(source.broker + ":\\d+/" + copied.source() + "(@.*)?"),
                    Verdict.INVENTED, () -> message + " has come from " + origin);
                return openCopies.add(fields(copied.source(), message));
            });
        }

        @Override
        public void onTakenBack(final long position)
        {
            places.removeIf((place) -> place.targetPosition >= position);
            openCopies.clear();
        }
    }
}
