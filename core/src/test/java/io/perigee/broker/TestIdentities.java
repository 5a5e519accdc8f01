package io.perigee.broker;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.UserRules;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Identities and rules for simulated links. */
public final class TestIdentities
{
    public static final Identity ADMIN = of(Principal.Kind.ADMIN, "root", "ad");
    public static final Identity BROKER = of(Principal.Kind.BROKER, "b0", "b0");
    public static final Identity ANN = of(Principal.Kind.USER, "ann", "a1");
    public static final Identity BOB = of(Principal.Kind.USER, "bob", "b1");

    private TestIdentities()
    {
    }

    public static Identity of(final Principal.Kind kind, final String name, final String serial)
    {
        return new Identity(new Principal("prod", kind, name), serial, Long.MAX_VALUE);
    }

    /** From words such as {@code read:orders monitor}. */
    public static UserRules rules(final String words)
    {
        return new UserRules(patterns(words, Right.READ), patterns(words, Right.WRITE), patterns(words, Right.GROUPS),
            patterns(words, Right.MANAGE), words.contains("monitor"), Quotas.NONE);
    }

    /** Bob has all rights of a user. */
    public static Policy policy(final String rulesOfAnn, final Quotas quotas, final String... revoked)
    {
        return new Policy(Map.of("ann", rules(rulesOfAnn), "bob", rules("read:* write:* groups:* manage:* monitor")),
            quotas, Set.of(revoked));
    }

    private static List<String> patterns(final String words, final Right right)
    {
        return Stream.of(words.split(" ")).filter((word) -> word.startsWith(right + ":"))
            .map((word) -> word.substring(word.indexOf(':') + 1)).toList();
    }
}
