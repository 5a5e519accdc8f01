package io.perigee.raft;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members of a Raft group. Construction throws {@link IllegalArgumentException} for a list that cannot work.
 *
 * @param all    the members, ordered by id.
 * @param lastId highest id that the group has ever had.
 */
public record Members(List<Member> all, int lastId)
{
    /** The largest number of members in a group, voters and learners together. */
    public static final int MAX_COUNT = 9;
    /** The longest text form of a member list, in characters. The limit ensures that the list fits into one frame. */
    public static final int MAX_TEXT_LENGTH = 640;

    public Members
    {
        all = all.stream().sorted(Comparator.comparingInt(Member::id)).toList();
        require(all.stream().anyMatch(Member::isVoter), "a group needs a voter");
        require(all.size() <= MAX_COUNT && text(all).length() <= MAX_TEXT_LENGTH,
            "a group has at most " + MAX_COUNT + " members, and their list " + MAX_TEXT_LENGTH + " characters");
        for (int i = 0; i < all.size(); i++)
        {
            final Member member = all.get(i);
            for (final Member other : all.subList(0, i))
            {
                require(member.id() != other.id(), "two members have the id " + member.id());
                require(!member.host().equals(other.host()) || Math.abs(member.port() - other.port()) > 1,
                    "members " + other.id() + " and " + member.id() + " share a port, as each takes two");
            }
            lastId = Math.max(lastId, member.id());
        }
    }

    /** Parse a member list from the comma-separated text form of {@link #toString()}. */
    public static Members parse(final String text)
    {
        return new Members(Stream.of(text.split(",", -1)).map(Member::parse).toList(), 0);
    }

    /** The member with an id; null if there is none. */
    public Member find(final int id)
    {
        for (int i = 0; i < all.size(); i++)
        {
            if (id == all.get(i).id())
            {
                return all.get(i);
            }
        }

        return null;
    }

    public boolean isVoter(final int id)
    {
        final Member member = find(id);

        return null != member && member.isVoter();
    }

    /** Whether another list has the same ids and addresses. */
    public boolean hasAddressesOf(final Members other)
    {
        return all.size() == other.all.size() &&
            all.stream().allMatch((member) -> other.all.stream().anyMatch(member::isSame));
    }

    /** A copy of this list in which a member is added, or replaces the member with the same id. */
    public Members with(final Member member)
    {
        return new Members(Stream.concat(others(member.id()).stream(), Stream.of(member)).toList(), lastId);
    }

    public Members without(final int id)
    {
        return new Members(others(id), lastId);
    }

    /** All members except the one with this id. */
    public List<Member> others(final int id)
    {
        return all.stream().filter((member) -> id != member.id()).toList();
    }

    @Override
    public String toString()
    {
        return text(all);
    }

    private static String text(final List<Member> members)
    {
        return members.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    private static void require(final boolean isValid, final String complaint)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(complaint);
        }
    }
}
