package io.perigee.broker.group;

import io.perigee.broker.request.ClientSession;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GroupMembersTest
{
    private static final int GROUP = 1;

    private final GroupMembers members = new GroupMembers();
    private final ClientSession session = new ClientSession(null);
    private final ClientSession other = new ClientSession(null);

    @Test
    void shouldKeepMembersInTheOrderOfJoining()
    {
        members.join(session, GROUP, 7, 0, 0, 0);
        members.join(other, GROUP, 8, 0, 0, 0);
        assertEquals(List.of(session, other), sessions());

        members.leave(session, GROUP);
        assertEquals(List.of(other), sessions());
    }

    @Test
    void shouldReplaceTheLastSessionOfAMember()
    {
        members.join(session, GROUP, 7, 0, 0, 0);
        members.join(other, GROUP, 7, 0, 0, 0);
        members.leave(session, GROUP);

        assertEquals(List.of(other), sessions());
    }

    @Test
    void shouldAcceptOnlyTheLastGeneration()
    {
        final long first = members.join(session, GROUP, 0, 0, 0, 0);
        final long second = members.join(session, GROUP, 0, 0, 0, 0);

        assertFalse(members.isMember(session, GROUP, first));
        assertTrue(members.isMember(session, GROUP, second));
        assertFalse(members.isMember(other, GROUP, second));
    }

    @Test
    void shouldBeginEachTermWithoutMembersAndWithHigherGenerations()
    {
        members.begin(7);
        final long old = members.join(session, GROUP, 0, 0, 0, 0);
        members.begin(8);

        assertEquals(List.of(), sessions());
        assertTrue(members.join(session, GROUP, 0, 0, 0, 0) > old);
    }

    private List<ClientSession> sessions()
    {
        return Arrays.stream(members.of(GROUP)).map(GroupMembers.Member::session).toList();
    }
}
