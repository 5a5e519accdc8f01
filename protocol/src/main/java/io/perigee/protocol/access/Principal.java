package io.perigee.protocol.access;

import io.perigee.protocol.ClusterName;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The owner of a certificate, named in it as {@code perigee://CLUSTER/KIND/NAME}.
 *
 * @param cluster whose servers accept it.
 * @param kind    that decides which rules apply.
 * @param name    of a user in the policy, or of a broker in routes.
 */
public record Principal(String cluster, Kind kind, String name)
{
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,127}");
    private static final Pattern URI = Pattern.compile("perigee://([^/]+)/([a-z]+)/(" + NAME + ")");

    /** The role of a principal in its cluster. */
    public enum Kind
    {
        USER, ADMIN, BROKER, NAMESERVER, GATEWAY;

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether a text has 1 to 127 letters, digits, '.', '-' and '_'. */
    public static boolean isValidName(final String name)
    {
        return NAME.matcher(name).matches();
    }

    /** Returns null if the URI names no principal. */
    public static Principal parse(final String uri)
    {
        final Matcher parts = URI.matcher(uri);
        if (parts.matches() && ClusterName.isValid(parts.group(1)))
        {
            for (final Kind kind : Kind.values())
            {
                if (kind.toString().equals(parts.group(2)))
                {
                    return new Principal(parts.group(1), kind, parts.group(3));
                }
            }
        }
        return null;
    }

    public boolean isBroker(final String brokerName)
    {
        return Kind.BROKER == kind && name.equals(brokerName);
    }

    public String uri()
    {
        return "perigee://" + cluster + '/' + kind + '/' + name;
    }

    /** As the sender of a message: the name of a user, and otherwise {@code KIND/NAME}, which no user can have. */
    public String asSender()
    {
        return Kind.USER == kind ? name : kind + "/" + name;
    }

    /** Kind and name, such as {@code user risk}. */
    @Override
    public String toString()
    {
        return kind + " " + name;
    }
}
