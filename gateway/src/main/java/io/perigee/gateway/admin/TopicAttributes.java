package io.perigee.gateway.admin;

import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;

import java.util.List;
import java.util.Set;

/** Reads the changes of a topic's attributes, written as {@code +name=value,-name}. */
final class TopicAttributes
{
    /** Apache's proxy takes the checks of transactions only for a topic of the type TRANSACTION. */
    static final List<String> TYPES = List.of("NORMAL", "FIFO", "DELAY", "TRANSACTION", "MIXED", "UNSPECIFIED");

    private static final String SET_TYPE = "+message.type=";
    /** Changes that hold for every topic: RocketMQ's defaults, and its queue type for batches. */
    private static final Set<String> DEFAULTS = Set.of("", "+cleanup.policy=DELETE", "-cleanup.policy",
        "+queue.type=SimpleCQ", "+queue.type=BatchCQ", "-queue.type", "+reserve.time=-1", "-reserve.time");

    private TopicAttributes()
    {
    }

    /** Returns null if the type stays unchanged. Refuses the changes that would have no effect. */
    static String messageType(final String changes)
    {
        String type = null;
        for (final String change : changes.split(","))
        {
            if (change.startsWith(SET_TYPE))
            {
                type = change.substring(SET_TYPE.length());
                if (!TYPES.contains(type))
                {
                    throw Refusal.invalid("message.type must be one of " + TYPES);
                }
            }
            else if ("-message.type".equals(change))
            {
                type = SettingsTable.ANY_TYPE;
            }
            else if (!DEFAULTS.contains(change))
            {
                throw new Refusal(ResultCode.SYSTEM_ERROR,
                    String.format("Perigee does not support the attribute '%.100s': %s", change, fix(change)));
            }
        }

        return type;
    }

    private static String fix(final String change)
    {
        return switch (change.split("=", 2)[0])
        {
            case "+cleanup.policy" -> "let the topic keep last values with 'perigee topics alter'";
            case "+reserve.time" -> "set the retention of the broker, which holds for all its topics";
            default -> "only " + SET_TYPE + "TYPE can be set";
        };
    }
}
