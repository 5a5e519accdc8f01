package io.perigee.gateway.request;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.protocol.ErrorCode;

/**
 * Translates Perigee's errors to RocketMQ's results. The remark has Perigee's sentence, code and fix.
 */
public final class Refusals
{
    private Refusals()
    {
    }

    public static Refusal of(final ErrorCode code, final String detail)
    {
        return of(new PerigeeException(code, detail));
    }

    public static Refusal of(final PerigeeException error)
    {
        final ErrorCode code = error.code();
        return new Refusal(resultOf(code), error.getMessage() + " (" + code.label() + "). " + code.hint());
    }

    private static int resultOf(final ErrorCode code)
    {
        return switch (code)
        {
            case TOPIC_NOT_FOUND -> ResultCode.TOPIC_NOT_EXIST;
            case GROUP_NOT_FOUND -> ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST;
            case RECALL_INVALID, RECALL_TOO_LATE -> ResultCode.ILLEGAL_OPERATION;
            case FILTER_INVALID, FILTER_TOO_COMPLEX -> ResultCode.SUBSCRIPTION_PARSE_FAILED;
            case QUOTA_EXCEEDED, SEARCH_BUSY, TOO_MANY_TRANSACTIONS, TOO_MUCH_WAITING -> ResultCode.SYSTEM_BUSY;
            case MESSAGE_TOO_LARGE, DELAY_TOO_LONG, TRANSACTION_INVALID, KEY_MISSING, VALUE_TOO_LARGE,
                VALUE_DEFERRED -> ResultCode.MESSAGE_ILLEGAL;
            case STORAGE_FULL, BROKER_DRAINED, BROKER_UNREACHABLE, BROKER_AWAY, NO_BROKER, NOT_LEADER, NOT_MASTER,
                SLAVES_BEHIND, SHUTTING_DOWN -> ResultCode.SERVICE_NOT_AVAILABLE;
            case TOPIC_NOT_WRITABLE, TOPIC_NOT_READABLE, NOT_AUTHORIZED, GROUP_TAKEN -> ResultCode.NO_PERMISSION;
            default -> AccessRefusals.contains(code) ? ResultCode.NO_PERMISSION : ResultCode.SYSTEM_ERROR;
        };
    }
}
