package io.perigee.remoting.protocol;

import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.ErrorCode;

/**
 * Response codes of RocketMQ, as far as this client uses them. Perigee's own codes are in
 * {@link ErrorCode}; the text of every exception includes one of those, such as PG-1002.
 */
public class ResponseCode
{
    /** Success. */
    public static final int SUCCESS = 0;
    /** The broker failed, or the outcome is unknown. */
    public static final int SYSTEM_ERROR = 1;
    /** The broker is overloaded. */
    public static final int SYSTEM_BUSY = 2;
    /** The broker does not support the request. */
    public static final int REQUEST_CODE_NOT_SUPPORTED = 3;
    /** The message is empty, too long or otherwise not allowed. */
    public static final int MESSAGE_ILLEGAL = 13;
    /**
     * The broker is not accepting requests at the moment, for example because it is shutting down or its disk is full.
     */
    public static final int SERVICE_NOT_AVAILABLE = 14;
    /** Client and broker do not speak the same version. */
    public static final int VERSION_NOT_SUPPORTED = 15;
    /** The topic's permissions forbid writing or reading, or access control has refused the client. */
    public static final int NO_PERMISSION = 16;
    /** There is no such topic. */
    public static final int TOPIC_NOT_EXIST = 17;
    /** There is such a topic already. */
    public static final int TOPIC_EXIST_ALREADY = 18;
    /** The requested queue offset is not valid, for example because its message has been deleted. */
    public static final int PULL_OFFSET_MOVED = 21;
    /** A query has found no result. */
    public static final int QUERY_NOT_FOUND = 22;
    /** The subscription is not valid. */
    public static final int SUBSCRIPTION_PARSE_FAILED = 23;
    /** There is no such consumer group. */
    public static final int SUBSCRIPTION_GROUP_NOT_EXIST = 26;
    /** A parameter has no valid value. */
    public static final int INVALID_PARAMETER = 29;
    /**
     * RocketMQ's code for a missing buyer id. It is defined only because producers may list it among their retry codes.
     */
    public static final int NO_BUYER_ID = 204;
    /**
     * RocketMQ's code for a request to the wrong deployment unit. It is defined only because producers may list it
     * among their retry codes.
     */
    public static final int NOT_IN_CURRENT_UNIT = 205;
    /** No message was found. */
    public static final int NO_MESSAGE = 208;
    /** The broker has refused to cancel (recall) a delayed message. */
    public static final int ILLEGAL_OPERATION = 604;
    /** The broker requests that the client uses another broker. */
    public static final int GO_AWAY = 1500;

    /** Create an instance, which has no state: all members are static. */
    protected ResponseCode()
    {
    }

    /**
     * Map one of Perigee's error codes to the RocketMQ response code with the closest meaning.
     *
     * @param code of a failure.
     * @return one of the constants.
     */
    public static int forError(final ErrorCode code)
    {
        return switch (code)
        {
            case OK -> SUCCESS;
            case TOPIC_NOT_FOUND -> TOPIC_NOT_EXIST;
            case TOPIC_EXISTS -> TOPIC_EXIST_ALREADY;
            case MESSAGE_TOO_LARGE, FRAME_INVALID, DELAY_TOO_LONG, TRANSACTION_INVALID -> MESSAGE_ILLEGAL;
            case KEY_MISSING, VALUE_TOO_LARGE, VALUE_DEFERRED, TOO_MANY_KEYS -> MESSAGE_ILLEGAL;
            case TOPIC_NAME_INVALID, QUEUE_NOT_FOUND, QUEUE_COUNT_INVALID, GROUP_NAME_INVALID, REQUEST_INVALID,
                CONFIGURATION_INVALID -> INVALID_PARAMETER;
            case FILTER_INVALID, FILTER_TOO_COMPLEX, PATTERN_INVALID, TOO_MANY_PATTERNS -> SUBSCRIPTION_PARSE_FAILED;
            case RECALL_TOO_LATE, RECALL_INVALID -> ILLEGAL_OPERATION;
            case VERSION_UNSUPPORTED -> VERSION_NOT_SUPPORTED;
            case STORAGE_FULL, STORAGE_FAILED, SHUTTING_DOWN, TERM_ENDED, BROKER_UNREACHABLE, NO_BROKER, BROKER_AWAY,
                NAMESERVER_UNREACHABLE, DISCONNECTED, CONNECTION_SILENT -> SERVICE_NOT_AVAILABLE;
            case TOO_MANY_SESSIONS, LIMIT_REACHED, SESSION_TOO_SLOW, SEARCH_BUSY, INDEX_NOT_READY,
                TOO_MANY_FILTERS, TOO_MANY_TRANSACTIONS, TOO_MUCH_WAITING -> SYSTEM_BUSY;
            case MESSAGE_NOT_FOUND -> NO_MESSAGE;
            case GROUP_TAKEN, NOT_A_MEMBER, TOPIC_NOT_WRITABLE, TOPIC_NOT_READABLE, BROKER_DRAINED -> NO_PERMISSION;
            case OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, OFFSET_MOVED -> PULL_OFFSET_MOVED;
            default -> AccessRefusals.contains(code) ? NO_PERMISSION : SYSTEM_ERROR;
        };
    }
}
