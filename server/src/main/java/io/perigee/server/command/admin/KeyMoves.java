package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.admin.KeyMoveCheck;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.util.function.Predicate;

/**
 * Finds the changes of a topic that give the keys of its last values other queues. The queue of a key depends on all
 * brokers, so a broker without values cannot tell.
 */
public final class KeyMoves
{
    private KeyMoves()
    {
    }

    public static boolean hasValues(final BrokerAdmins brokers, final String topic)
    {
        return isTrueAtAny(brokers, (admin) -> KeyMoveCheck.hasValues(admin, topic));
    }

    public static boolean areCausedBy(final BrokerAdmins brokers, final String topic, final int writeQueueCount)
    {
        return hasValues(brokers, topic) &&
            isTrueAtAny(brokers, (admin) -> admin.describeTopic(topic).writeQueueCount() != writeQueueCount);
    }

    /** @param result as the start of a sentence. */
    public static CommandException refusal(final String result)
    {
        return new CommandException(
            ErrorCode.KEYS_WOULD_MOVE, result + ", because " + ErrorCode.KEYS_WOULD_MOVE.sentence());
    }

    private static boolean isTrueAtAny(final BrokerAdmins brokers, final Predicate<Admin> test)
    {
        return brokers.request((admin) ->
        {
            try
            {
                return test.test(admin);
            }
            catch (final PerigeeException ex)
            {
                if (ErrorCode.BROKER_UNREACHABLE == ex.code())
                {
                    throw ex;
                }
                return false; // The change reports the refusal.
            }
        }).containsValue(true);
    }
}
