package io.perigee.broker.member;

import io.perigee.broker.replication.FetchSession;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class FollowerPaceTest
{
    private final FollowerPace pace = new FollowerPace();
    private FetchSession[] fetches = followers(2);
    private int eagerCount = 1;
    private long endPosition;
    private long commitPosition;
    private long nowNs = FollowerPace.BATCH_NS;

    @Test
    void shouldServeOneOfTwoFollowersAtOnceAndTheOtherInBatches()
    {
        assertEquals(List.of(1, 2), append(64));
        acknowledge(2, 1);
        assertEquals(List.of(2), append(64));
        acknowledge(2);

        nowNs += FollowerPace.BATCH_NS;
        assertEquals(List.of(1, 2), append(64));
        acknowledge(2, 1);
        assertEquals(List.of(1, 2), append(FollowerPace.BATCH_LENGTH));
    }

    @Test
    void shouldSendTheRestWhenNoFurtherRecordComes()
    {
        append(64);
        acknowledge(2, 1);
        append(64);
        acknowledge(2);
        assertEquals(List.of(), append(0));

        nowNs += FollowerPace.BATCH_NS;
        assertEquals(List.of(1), append(0));
    }

    @Test
    void shouldReplaceAFollowerThatStalls()
    {
        append(64);
        acknowledge(2, 1);
        assertEquals(List.of(2), append(64));

        nowNs += FollowerPace.LATE_NS;
        assertEquals(List.of(1), append(0));
        acknowledge(1);
        assertEquals(List.of(1), append(64));
    }

    @Test
    void shouldServeAllFollowersForAWhileIfCommitsNeedThem()
    {
        append(64);
        acknowledge(2, 1);
        for (int i = 0; i < FollowerPace.RACE_COMMITS; i++)
        {
            assertEquals(1, append(64).size());
            nowNs += FollowerPace.LATE_NS;
            append(0);
            acknowledge(2, 1);
        }

        assertEquals(List.of(1, 2), append(64));
        acknowledge(2, 1);
        nowNs += FollowerPace.RACE_NS - 1;
        assertEquals(List.of(1, 2), append(64));
        acknowledge(2, 1);
        nowNs++;
        assertEquals(List.of(2), append(64));
    }

    @Test
    void shouldPreferTheFollowerThatWinsARace()
    {
        append(64);
        acknowledge(1, 2);

        assertEquals(List.of(1), append(64));
    }

    @Test
    void shouldServeAMajorityOfFiveAndEveryLearner()
    {
        fetches = followers(5);
        fetches[0].isLearner = true;
        eagerCount = 2;
        append(64);
        acknowledge(1, 3, 4, 2, 5);

        assertEquals(List.of(1, 3, 4), append(64));
    }

    @Test
    void shouldServeTheLastFollowerAtOnce()
    {
        append(64);
        acknowledge(2, 1);
        fetches = new FetchSession[] {fetches[0]};

        assertEquals(List.of(1), append(64));
    }

    /** Returns the ids of the followers that get bytes. */
    private List<Integer> append(final int length)
    {
        endPosition += length;
        pace.update(fetches, eagerCount, endPosition, commitPosition, nowNs);
        final List<FetchSession> served =
            Stream.of(fetches).filter((fetch) -> !fetch.isHeld && fetch.sentPosition < endPosition).toList();
        served.forEach((fetch) -> fetch.sentPosition = endPosition);
        return served.stream().map((fetch) -> fetch.brokerId).toList();
    }

    private void acknowledge(final int... ids)
    {
        for (final int id : ids)
        {
            fetches[id - 1].acknowledgedPosition = fetches[id - 1].sentPosition;
            commitPosition = Math.max(commitPosition, fetches[id - 1].sentPosition);
            pace.update(fetches, eagerCount, endPosition, commitPosition, nowNs);
        }
    }

    private static FetchSession[] followers(final int count)
    {
        return IntStream.rangeClosed(1, count).mapToObj((id) ->
        {
            final FetchSession fetch = new FetchSession(null, null);
            fetch.brokerId = id;
            fetch.sentVisiblePosition = 0;
            return fetch;
        }).toArray(FetchSession[]::new);
    }
}
