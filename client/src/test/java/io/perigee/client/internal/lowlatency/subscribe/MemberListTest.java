package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.GroupMembersEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MemberListTest
{
    private final MemberList list = new MemberList();

    @Test
    void shouldBeKnownAfterTheLastFrame()
    {
        assertFalse(receive(0, 2, 7));
        assertFalse(list.isKnown());
        assertFalse(list.isFinal(0));

        assertTrue(receive(1, 2, 8));
        assertTrue(list.isFinal(0));
        assertEquals(Map.of(7L, "client 7", 8L, "client 8"), list.clientIds());
    }

    @Test
    void shouldStayKnownWhileTheNextListArrives()
    {
        receive(0, 1, 7);

        assertFalse(receive(0, 2, 8));
        assertTrue(list.isKnown());
        assertEquals(Map.of(8L, "client 8"), list.clientIds());
    }

    @Test
    void shouldNotExtendTheGracePeriodForRepeatedListsAndChecks()
    {
        receive(0, 1, 7);
        list.onChecked(false, 100);
        receive(0, 1, 7);
        list.onChecked(false, 150);

        assertFalse(list.isFinal(99));
        assertFalse(list.isOverdue(99));
        assertTrue(list.isFinal(100));
        assertTrue(list.isOverdue(100));
    }

    @Test
    void shouldStartAnotherGracePeriodAfterACompleteList()
    {
        receive(0, 1, 7);
        list.onChecked(false, 100);
        list.onChecked(true, 150);
        assertTrue(list.isFinal(50));
        assertFalse(list.isOverdue(200));

        list.onChecked(false, 300);
        assertFalse(list.isFinal(299));
    }

    @Test
    void shouldEndWithItsSession()
    {
        receive(0, 1, 7);
        list.onChecked(false, 100);
        list.onSessionEnded();
        list.onSessionEnded();

        assertFalse(list.isKnown());
        assertFalse(list.isOverdue(100));
        assertThrows(IllegalStateException.class, () -> list.onChecked(false, 200));
    }

    private boolean receive(final int firstMember, final int memberCount, final long memberId)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        new GroupMembersEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .firstMember(firstMember).memberCount(memberCount)
            .membersCount(1).next().memberId(memberId).clientId("client " + memberId);
        return list.onFrame(new GroupMembersDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }
}
