package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BrokerMonitorTest
{
    private long clockNs;
    private long readNs;
    private final BrokerFixture fixture =
        new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.nanoClock(() -> clockNs += readNs));
    private final TestMember client = new TestMember(fixture, 1);
    private final Map<String, Integer> groupIds = new TreeMap<>();

    @BeforeEach
    void letTwoGroupsLag()
    {
        final TestMember producer = new TestMember(fixture, 2);
        for (int i = 0; i < 3; i++)
        {
            producer.send(1, 0, "m" + i);
            producer.offsetOfStored();
            fixture.stepWallClock(1_000);
        }
        for (final String group : List.of("a", "b"))
        {
            final TestMember member = new TestMember(fixture, 3 + groupIds.size());
            member.joinGroup(group);
            groupIds.put(group, new GroupReplyDecoder()
                .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId());
            reset(group, 0);
        }
    }

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldReportTheAgeOfTheOldestUnconsumedMessage()
    {
        reset("b", 2);
        assertEquals(Map.of("a", 3L, "b", 1L), agesInSeconds());

        reset("a", 3);
        assertEquals(Map.of("a", 0L, "b", 1L), agesInSeconds());
    }

    @Test
    void shouldContinueReadingWhereASlowPassStopped()
    {
        readNs = TimeUnit.SECONDS.toNanos(2);
        assertEquals(Map.of("a", 3L), agesInSeconds());

        readNs = 0;
        reset("a", 1);
        readNs = TimeUnit.SECONDS.toNanos(2);
        assertEquals(Map.of("a", 3L, "b", 3L), agesInSeconds(), "a group that moves must not use up every pass");

        agesInSeconds();
        assertEquals(Map.of("a", 2L, "b", 3L), agesInSeconds());
    }

    private void reset(final String group, final long queueOffset)
    {
        client.resetOffset(groupIds.get(group), queueOffset, true);
        client.frame(OffsetReplyDecoder.TEMPLATE_ID);
    }

    private Map<String, Long> agesInSeconds()
    {
        final Map<String, Long> ages = new TreeMap<>();
        fixture.broker().monitor().lagMs((group, topic, queueId, ms) -> ages.put(group, ms / 1_000));
        return ages;
    }
}
