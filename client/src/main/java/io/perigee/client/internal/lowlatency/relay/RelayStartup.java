package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.SessionHandshake;

import java.util.List;
import java.util.function.Consumer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Reads the bookmark until this instance may copy: at once if the bookmark is its own or a reset's, and otherwise when
 * it has not changed for the takeover time. Sets the topics up for a new relay and for a reset, and otherwise ends with
 * a run of the {@link TopicReview}.
 */
final class RelayStartup implements Phase
{
    /** A standby reads the bookmark so many times in the takeover time. */
    private static final int READS = 6;

    private final RelaySetup setup;
    private final RelayStatus status;
    private final Reset reset;
    private final long instance;
    private final TopicReview review;
    private final Consumer<String> creationCheck;
    private final RelaySessions sessions;
    private long nextReadNs;
    /** The time from which on this instance may copy. */
    private long copyNs;
    private TargetState state;
    private TopicSetup topics;
    private boolean mayHaveValues;
    private boolean isOverdue;
    private boolean isReviewing;
    private boolean isDone;

    /** @param lastState that this instance has read; null if it has read none. */
    RelayStartup(
        final RelaySetup setup,
        final RelayStatus status,
        final Reset reset,
        final long instance,
        final TopicReview review,
        final Consumer<String> creationCheck,
        final TargetState lastState,
        final long nowNs)
    {
        this.setup = setup;
        this.status = status;
        this.reset = reset;
        this.instance = instance;
        this.review = review;
        this.creationCheck = creationCheck;
        state = lastState;
        nextReadNs = nowNs;
        copyNs = nowNs;
        sessions = new RelaySessions(setup);
    }

    @Override
    public int poll(final long nowNs)
    {
        if (!isReviewing && sessions.isIdle() && nowNs - nextReadNs >= 0)
        {
            sessions.atTarget((target) -> TargetState.read(setup, target), this::onState);
        }
        final int workCount = sessions.poll(nowNs);
        isDone |= isReviewing && review.poll();
        return workCount;
    }

    @Override
    public boolean isAtRest()
    {
        return RelayStatus.Role.STANDBY == status.role() && !isReviewing && sessions.isIdle();
    }

    @Override
    public boolean isEnded()
    {
        return isDone || null != sessions.failure;
    }

    TargetState state()
    {
        return state;
    }

    /** Whether the last read has found that the writer of the bookmark has missed two beats. */
    boolean isOverdue()
    {
        return isOverdue;
    }

    /** The topics at the source that keep last values, if old values may have to be copied. */
    List<String> valueTopics()
    {
        return null == topics ? List.of() : topics.valueTopics;
    }

    /** The topics at the target that must start to keep last values. */
    List<String> newValueTopics()
    {
        return topics.newValueTopics;
    }

    /** Whether none of the value topics has messages at the target, so that their old values would double nothing. */
    boolean lacksAllValues()
    {
        return null != topics && !topics.hasUsedValueTopic && !mayHaveValues;
    }

    @Override
    public RelayFault failure()
    {
        return sessions.failure;
    }

    @Override
    public RelayFault fault(final long nowNs)
    {
        final RelayFault ofSessions = sessions.fault();
        return null != ofSessions ? ofSessions : review.fault();
    }

    @Override
    public void close()
    {
        sessions.close();
        review.endSearch();
    }

    private void onState(final TargetState read)
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        final BookmarkMessage bookmark = read.bookmark();
        final boolean isOfOthers =
            null != bookmark && (setup.topicsHash() != bookmark.topicsHash || isOfOtherSource(bookmark));
        sessions.failure = isOfOthers ? checkOtherRelay(read) : checkReset(read);
        if (null != sessions.failure)
        {
            return;
        }
        if (null == state || state.end() != read.end())
        {
            onChange(read, nowNs);
            // Copies may have arrived since the setup has looked at the topics.
            mayHaveValues |= null != topics;
        }
        state = read;
        // The active instance stores a bookmark in each third of the takeover time.
        isOverdue = copyNs - nowNs < setup.takeoverNs() / 3;

        if ((null == reset || isOfOthers) && nowNs - copyNs < 0)
        {
            nextReadNs = nowNs + setup.takeoverNs() / READS;
        }
        else
        {
            prepare(bookmark);
        }
    }

    private void prepare(final BookmarkMessage bookmark)
    {
        if (null == topics &&
            (null != reset || null == bookmark || BookmarkMessage.NO_VALUES != bookmark.valuesPosition))
        {
            sessions.atSource((source) -> TopicSetup.describeSource(setup, source), this::onSourceTopics);
        }
        else if (null == reset && null != bookmark)
        {
            isReviewing = true;
            review.begin(sessions, state);
        }
        else
        {
            sessions.failure = null == reset ? checkBookmark() : null;
            isDone = null == sessions.failure;
        }
    }

    private void onChange(final TargetState read, final long nowNs)
    {
        final BookmarkMessage bookmark = read.bookmark();
        copyNs = nowNs;
        if (null == bookmark)
        {
            return;
        }

        status.onBookmark(bookmark.position, bookmark.completeMs);
        if (instance != bookmark.instance && !bookmark.isReset())
        {
            // Only the age of the first bookmark counts as silence, so a wrong clock costs one takeover at most.
            final long ageMs = null != state || null != reset ?
                0 : Math.max(0, setup.target().epochClock().time() - read.storeTimeMs());
            copyNs += Math.max(0, setup.takeoverNs() - MILLISECONDS.toNanos(ageMs));
            if (copyNs != nowNs && null == reset)
            {
                status.onProgress(RelayStatus.Role.STANDBY);
            }
        }
    }

    /** The bookmark is read again afterwards: another instance may have written the messages that the setup finds. */
    private void onSourceTopics(final TopicSetup described)
    {
        topics = described;
        final boolean isOneBroker = setup.sourceBroker().equals(setup.targetBroker()) &&
            sessions.sourceHandshake().logId() == state.logId();
        if (isOneBroker && setup.topics().stream().anyMatch((topic) -> topic.source().equals(topic.target())))
        {
            sessions.failure = RelayFault.atSource(setup, ErrorCode.CONFIGURATION_INVALID, "it is also the target")
                .withFix("Name another target, or give each copy another name, as in orders=copy. " +
                "A target that starts from the source's data needs 'perigee journal backup', not a copy of files.");
        }
        else if (null != reset || null == state.bookmark())
        {
            createAtTarget();
        }
    }

    private void createAtTarget()
    {
        for (final RelaySetup.Topic topic : setup.topics())
        {
            try
            {
                creationCheck.accept(topic.target());
            }
            catch (final PerigeeException ex)
            {
                final RelayFault fault = RelayFault.atTarget(setup, ex.code(), ex.getMessage());
                sessions.failure = ErrorCode.KEYS_WOULD_MOVE != ex.code() ? fault : fault.withFix(
                    "Give the copy another name, as in orders=copy. Or accept that with 'perigee topics create " +
                    topic.target() + " --force --queues N' at the target.");
                return;
            }
        }
        sessions.atTarget(topics::createAtTarget, (created) -> {});
    }

    private RelayFault checkBookmark()
    {
        final String topic = setup.bookmarkTopic();
        if (state.end() > 0)
        {
            return RelayFault.atTarget(setup, ErrorCode.BOOKMARK_INVALID, "the value of " + topic).withFix(
                "Upgrade this relay, and let no other client write to that topic. --reset replaces the value.");
        }
        return null == topics.usedTopic ? null :
            resetNeeded("topic " + topics.usedTopic + " has messages, and " + topic + " has no bookmark").orReset(
            "If this relay had another --name, use that one.",
            "add all messages of the source, even those that the target has", Reset.EARLIEST);
    }

    /** A reset finds that out once it has reached the source. For any other instance, its subscriber does. */
    private boolean isOfOtherSource(final BookmarkMessage bookmark)
    {
        final SessionHandshake log = null == reset || null == topics ? null : sessions.sourceHandshake();
        return null != log && bookmark.logId != log.logId() && !log.ancestorIds().contains(bookmark.logId);
    }

    /** A reset takes the bookmark of another relay only when that has stopped. */
    private RelayFault checkOtherRelay(final TargetState read)
    {
        final String cause = "the bookmark in " + setup.bookmarkTopic() + " is ";
        if (null == reset)
        {
            return resetNeeded(cause + "for other topics or options").orReset("Give this relay another --name.",
                "replace that relay, and skip all earlier messages of added topics", Reset.CURRENT);
        }
        return null == state || state.end() == read.end() ? null :
            resetNeeded(cause + "that of a running relay with other topics or another source")
            .withFix("Use another --name, or stop that relay first.");
    }

    private RelayFault checkReset(final TargetState read)
    {
        return !Reset.CURRENT.equals(reset) || null != read.bookmark() ? null :
            resetNeeded(setup.bookmarkTopic() + " has no current bookmark")
            .withFix("Reset to earliest, latest, a time or a bookmark.");
    }

    private RelayFault resetNeeded(final String detail)
    {
        return RelayFault.atTarget(setup, ErrorCode.RELAY_RESET_NEEDED, detail);
    }
}
