package io.perigee.server.command.cluster;

import io.perigee.client.BrokerInfo;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.MemberState;
import io.perigee.transport.BrokerAddress;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class RaftGroupTest
{
    private static final List<BrokerInfo> REGISTERED =
        List.of(new BrokerInfo("r0", "c", 0, 1, 4, 4, 6, new BrokerAddress(1, 2, "", "127.0.0.1", 10911, 10912), 1));
    private static final MemberState LEADER =
        new MemberState(1, 1, 1, false, 0, 0, 0, AckLevel.DURABLE, 1, "1=127.0.0.1:10911", List.of(), 0);

    private final AtomicInteger queries = new AtomicInteger();

    @Test
    void shouldFindTheLeaderIfOnlyTheFirstQueryIsTooSlow()
    {
        final RaftGroup group =
            new RaftGroup(REGISTERED, (member, timeout) -> 0 == queries.getAndIncrement() ? null : LEADER);

        assertEquals(LEADER, group.leader());
    }

    @Test
    void shouldReportAGroupThatStaysSilent()
    {
        assertFalse(new RaftGroup(REGISTERED, (member, timeout) -> null).hasAnswered());
    }
}
