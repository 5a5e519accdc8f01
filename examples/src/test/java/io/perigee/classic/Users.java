package io.perigee.classic;

import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.protocol.access.UserRules;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The users of a secured cluster. Each has the least rights with which the behaviours work.
 */
final class Users
{
    static final String ADMIN = "admin";
    /** Creates, fills and searches the topics. */
    static final String OWNER = "owner";
    static final String WRITER = "writer";
    static final String RESPONDER = "responder";
    static final String TRANSACTOR = "transactor";
    static final String READER = "reader";
    /** Has the rules that a test gives it. */
    static final String GUEST = "guest";

    private static final String NAMES = "test* red%* blue%* TRANS_CHECK_MAX_TIME_TOPIC ";

    private Users()
    {
    }

    /** @param guest null if the policy lacks that user. */
    static Policy policy(final UserRules guest)
    {
        final String all = NAMES + SystemTopics.REPLY + " " + SystemTopics.TRACE;
        final Map<String, UserRules> users = new HashMap<>(Map.of(
            OWNER, rules(all, all, NAMES, NAMES + "probe"),
            WRITER, rules(SystemTopics.REPLY, NAMES + SystemTopics.TRACE, "", ""),
            RESPONDER, rules("", SystemTopics.REPLY, "", ""),
            TRANSACTOR, rules("", NAMES + SystemTopics.TRACE, NAMES, ""),
            READER, rules(NAMES, SystemTopics.TRACE, NAMES, "")));
        if (null != guest)
        {
            users.put(GUEST, guest);
        }
        return new Policy(users, Quotas.NONE, Set.of());
    }

    /** Each text has patterns, separated by blanks. */
    static UserRules rules(final String read, final String write, final String groups, final String manage)
    {
        return new UserRules(split(read), split(write), split(groups), split(manage), false, Quotas.NONE);
    }

    private static List<String> split(final String patterns)
    {
        return patterns.isEmpty() ? List.of() : List.of(patterns.split(" "));
    }
}
