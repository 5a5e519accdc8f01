package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import org.junit.jupiter.api.Test;

import static io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class QueueSubscriptionTest
{
    private static final long LOG = 5;
    private static final long OTHER_LOG = 6;

    private final GroupMembership membership = new GroupMembership(null);
    private final QueueSubscription queue = new QueueSubscription(
        new TopicSubscription(new Subscription().topic("orders").topics().get(0), 0), 0);
    private final QueuePosition position = queue.position();
    private final QueueCommit commit = queue.commit();
    private final Pull pull = queue.pull();

    @Test
    void shouldCountKeptRecordsInTheNextPull()
    {
        pull.start(1, 1000, false);
        pull.onKept(700);
        pull.end();
        pull.start(2, 1000, false);

        assertEquals(300, pull.creditLimitBytes());
        assertFalse(pull.isCreditDue(1000));
        pull.onReturned(700);
        assertTrue(pull.isCreditDue(1000));
        assertEquals(1000, pull.nextCreditLimitBytes(1000));
    }

    @Test
    void shouldPullWithoutCreditWhenMoreIsKeptThanAllowed()
    {
        pull.start(1, 1000, false);
        pull.onKept(1700);
        pull.start(2, 1000, false);

        assertEquals(0, pull.creditLimitBytes());
        assertFalse(pull.isCreditDue(1000));
        pull.onReturned(1700);
        assertTrue(pull.isCreditDue(1000));
    }

    @Test
    void shouldHoldCommitsUntilRestartedBrokerHasConfirmedPosition()
    {
        open(LOG, 1);
        queue.onStartOffset(0, false);
        position.onRead(7, 1);
        commit.offset(8);
        open(LOG, 1);
        assertFalse(commit.isHeld());

        open(LOG, 2);
        assertTrue(commit.isHeld());
        open(LOG, 2);
        assertTrue(commit.isHeld());
        queue.onConfirmed();
        assertFalse(commit.isHeld());
        assertEquals(8, commit.offset());
    }

    @Test
    void shouldHoldCommitsOfUnreadPositionUntilItIsConfirmed()
    {
        open(LOG, 1);
        queue.onStartOffset(20, false);
        commit.offset(20);
        assertEquals(1, position.term());
        open(LOG, 2);
        assertTrue(commit.isHeld());
        assertEquals(1, position.term());

        queue.onConfirmed();
        assertFalse(commit.isHeld());
        assertEquals(2, position.term());
    }

    @Test
    void shouldLowerCommitAfterACrash()
    {
        open(LOG, 1);
        queue.onStartOffset(0, false);
        position.onRead(7, 1);
        commit.offset(8);
        open(LOG, 2);
        queue.onMoved(5);

        assertFalse(commit.isHeld());
        assertEquals(5, commit.offset());
        assertEquals(5, position.nextOffset());
    }

    @Test
    void shouldHoldCommitsUntilAnotherLogHasConfirmedPosition()
    {
        open(LOG, 1);
        queue.onStartOffset(20, false);
        commit.offset(20);
        assertFalse(commit.isHeld());
        open(OTHER_LOG, 1);
        assertTrue(commit.isHeld());
        assertEquals(LOG, position.logId());
        open(OTHER_LOG, 1);
        assertTrue(commit.isHeld());

        queue.onMoved(7);
        assertFalse(commit.isHeld());
        assertEquals(7, commit.offset());
        assertEquals(OTHER_LOG, position.logId());
    }

    @Test
    void shouldRereadFilteredMessagesInTheNextSession()
    {
        open(LOG, 1);
        queue.onStartOffset(5, false);
        position.skipTo(9);
        open(LOG, 1);
        assertEquals(5, position.nextOffset());

        position.onRead(7, 1);
        position.skipTo(9);
        open(LOG, 1);
        assertEquals(8, position.nextOffset());
    }

    @Test
    void shouldFollowResetOfTheGroup()
    {
        membership.onJoined(1, 1);
        queue.onSessionOpen(membership, LOG, 1);
        assertFalse(queue.onGroupOffset(10, 2));
        assertEquals(10, position.nextOffset());
        position.onRead(10, 1);
        commit.offset(11);
        queue.onSessionOpen(membership, LOG, 1);
        assertTrue(queue.onGroupOffset(3, 3));
        assertEquals(3, position.nextOffset());
        assertEquals(UNKNOWN, commit.offset());
        assertEquals(3, queue.resetEpoch());
        assertFalse(queue.onGroupOffset(2, 3));
        assertFalse(queue.onGroupOffset(UNKNOWN, 0), "an older copy of the log has fewer resets");
        assertEquals(3, position.nextOffset());
    }

    @Test
    void shouldFollowAResetWhoseEpochARestoredLogReuses()
    {
        membership.onJoined(1, 1);
        queue.onSessionOpen(membership, LOG, 1);
        queue.onGroupOffset(10, 3);
        queue.onSessionOpen(membership, LOG, 2);
        assertFalse(queue.onGroupOffset(10, 3));

        queue.onSessionOpen(membership, OTHER_LOG, 3);
        assertTrue(queue.onGroupOffset(4, 3));
        assertEquals(4, position.nextOffset());
        assertFalse(queue.onGroupOffset(4, 3));

        queue.onSessionOpen(membership, LOG, 4);
        assertFalse(queue.onGroupOffset(2, 3), "the reset precedes the restore");
    }

    @Test
    void shouldKeepSoughtOffset()
    {
        open(LOG, 1);
        queue.isLocating(true);
        queue.seek(new Subscriber.Position(42, 0, 0));
        queue.onStartOffset(7, false);

        assertEquals(42, position.nextOffset());
        assertEquals(QueueSubscription.State.PULL_DUE, queue.state());
    }

    @Test
    void shouldNameTheLogOfAStoredPosition()
    {
        open(LOG, 7);
        queue.seek(new Subscriber.Position(42, OTHER_LOG, 3));
        assertEquals(new Subscriber.Position(42, OTHER_LOG, 3),
            new Subscriber.Position(position.nextOffset(), position.logId(), position.term()));

        queue.onConfirmed();
        assertEquals(new Subscriber.Position(42, LOG, 7),
            new Subscriber.Position(position.nextOffset(), position.logId(), position.term()));
    }

    private void open(final long logId, final long term)
    {
        queue.onSessionOpen(membership, logId, term);
    }
}
