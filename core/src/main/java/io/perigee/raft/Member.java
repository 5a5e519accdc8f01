package io.perigee.raft;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker of a Raft group.
 *
 * @param id      1 or more; never reused in its group.
 * @param host    at which the other members reach it.
 * @param port    for requests; the member also uses the next higher port.
 * @param isVoter false for a learner, which only copies the log.
 */
public record Member(int id, String host, int port, boolean isVoter)
{
    private static final int MAX_PORT = 65_534;
    private static final String LEARNER = "/learner";
    private static final Pattern TEXT = Pattern.compile(
        "([1-9][0-9]{0,5})=([\\w.-]{1,253}|\\[[0-9a-fA-F:.]{2,45}]):([1-9][0-9]{0,4})(" + LEARNER + ")?");

    /**
     * Parse a member from the text form of {@link #toString()}, such as {@code 1=10.0.0.1:10911}.
     *
     * @throws IllegalArgumentException if the text has another form.
     */
    public static Member parse(final String text)
    {
        final Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches() || Integer.parseInt(parts.group(3)) > MAX_PORT)
        {
            throw new IllegalArgumentException("'" + text + "' is not ID=HOST:PORT, such as 1=10.0.0.1:10911");
        }

        return new Member(
            Integer.parseInt(parts.group(1)), parts.group(2), Integer.parseInt(parts.group(3)), null == parts.group(4));
    }

    /** A copy of this member that is a voter if the argument is true, and otherwise a learner. */
    public Member asVoter(final boolean isNewVoter)
    {
        return new Member(id, host, port, isNewVoter);
    }

    /** Whether another member has the same id, host and port as this one. */
    public boolean isSame(final Member other)
    {
        return id == other.id && port == other.port && host.equals(other.host);
    }

    /** The address of this member as HOST:PORT. */
    public String address()
    {
        return host + ':' + port;
    }

    @Override
    public String toString()
    {
        return id + "=" + address() + (isVoter ? "" : LEARNER);
    }
}
