package io.perigee.gateway.client;

import io.perigee.gateway.request.RequestUser;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MembersTest
{
    private static final Selector ALL = new Selector("TAG", "*", 0);

    private final Members members = new Members();
    private int checkCount;

    @Test
    void shouldNotCompareEachMemberWithEachOther()
    {
        final int count = 500;
        IntStream.range(0, count).forEach((i) -> assertEquals(0 == i, members.put(member("c" + i, Set.of("b")))));
        checkCount = 0;

        for (final Member member : List.copyOf(members.all()))
        {
            assertNull(member.barringTopic(members::isRead));
            assertFalse(members.put(member));
        }

        assertEquals(count, removeDenied().size());
        assertTrue(checkCount < 20 * count, checkCount + " checks");
    }

    @Test
    void shouldFollowChangesOfRights()
    {
        final Set<String> denied = new HashSet<>(Set.of("b"));
        members.put(member("ann", denied));
        members.put(member("bob", Set.of("b")));

        denied.clear();
        assertEquals(List.of("ann"), removeDenied());

        denied.add("b");
        assertFalse(members.isRead("b"));
    }

    @Test
    void shouldKeepOneOfTwoMembersThatBarEachOther()
    {
        members.put(member("ann", Set.of("a")));
        members.put(member("bob", Set.of("b")));

        assertEquals(List.of("bob"), removeDenied());
    }

    private List<String> removeDenied()
    {
        members.forEachDenied("group", (member) -> members.remove(member.clientId()));
        return members.all().stream().map(Member::clientId).toList();
    }

    /** It subscribes to the topics a and b. Its caller answers only {@link RequestUser#may}. */
    private Member member(final String clientId, final Set<String> deniedNames)
    {
        final RequestUser caller = (RequestUser)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{ RequestUser.class }, (proxy, method, arguments) ->
            {
                checkCount++;
                return !deniedNames.contains(arguments[1]);
            });
        return new Member(
            clientId, null, caller, "JAVA", 0, 0, Member.PUSH, "CLUSTERING", "", Map.of("a", ALL, "b", ALL));
    }
}
