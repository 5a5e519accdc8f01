package io.perigee.broker.everything.check;

import io.perigee.client.Bookmark;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The messages of a reader in log order, over all its subscribers: a stretch of the log, with nothing left out. */
public final class LogSequence
{
    private final Checker checker;
    private final BrokerLog log;
    private final String name;
    private final Predicate<Stored> isWanted;
    private Stored last;

    /** @param start the first bookmark of the reader. Topics that are deleted by then are not read. */
    public LogSequence(
        final Checker checker, final String broker, final String name, final List<String> topics, final Bookmark start)
    {
        this.checker = checker;
        this.name = name;
        log = checker.log(broker);
        final Set<StoredTopic> deleted = log.records.stream().map((record) -> record.topic)
            .filter((topic) -> !topic.exists()).collect(Collectors.toSet());
        isWanted = (record) -> topics.contains(record.topic.name) && !deleted.contains(record.topic) &&
            !record.isWaiting() && (record.position > start.position() ||
            0 == start.term() && record.position == start.position());
    }

    public void onMessage(final Sent sent, final Place place, final long offset)
    {
        final Stored record = checker.delivered(name, sent, place, offset);
        final Supplier<String> step = () -> name + " has got " + record + " after " + last;
        if (!record.isTakenBack)
        {
            checker.require(null == last || !last.isTakenBack, Verdict.REORDERED, step);
            final int from = log.records.lastIndexOf(last) + 1;
            final int to = log.records.lastIndexOf(record);
            checker.require(to >= from, Verdict.DOUBLED, step);
            checker.require(log.records.subList(from, to).stream().noneMatch(isWanted), Verdict.SKIPPED, step);
        }
        last = record;
    }

    /** A fault must explain each stop. */
    public void onStop(final ErrorCode code, final Bookmark bookmark)
    {
        final boolean isExplained = switch (code)
        {
            case BOOKMARK_EXPIRED -> bookmark.position() < log.highestStartPosition;
            case BOOKMARK_LOST, BOOKMARK_OF_OTHER_LOG -> log.takeBackCount > 0 || checker.mayLoseQueues();
            case TOPIC_DELETED -> checker.mayLoseQueues();
            case LOG_DAMAGED -> log.records.stream().anyMatch((record) -> record.isDamaged);
            default -> false;
        };
        checker.require(isExplained, Verdict.REFUSED, () -> code + " for " + name + " at " + bookmark);
    }

    public Stream<Violation> debts()
    {
        return log.records.stream().skip(log.records.lastIndexOf(last) + 1).filter(isWanted)
            .map((record) -> new Violation(Verdict.UNREAD, name + " lacks " + record + " after " + last));
    }
}
