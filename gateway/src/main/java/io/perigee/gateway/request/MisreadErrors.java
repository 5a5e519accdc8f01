package io.perigee.gateway.request;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;

import java.util.Map;

/**
 * The errors after which some of RocketMQ's clients would skip messages.
 */
final class MisreadErrors
{
    /** The C++ client's own value for an offset that it must query again. */
    private static final int UNKNOWN_OFFSET = -2;

    private MisreadErrors()
    {
    }

    /**
     * The response that is safe for the client; null if only a timeout is.
     */
    static Command replace(final Command request, final Command response)
    {
        if (ResultCode.SUCCESS == response.code())
        {
            return response;
        }
        if (RequestCode.QUERY_CONSUMER_OFFSET == request.code() && ResultCode.QUERY_NOT_FOUND != response.code())
        {
            return ofOffsetQuery(request, response);
        }

        if (RequestCode.QUERY_ASSIGNMENT == request.code() && ResultCode.SERVICE_NOT_AVAILABLE == response.code())
        {
            // The client keeps its queues and queries again. After an error it would switch to its own rebalancing.
            return Command.success().json(Map.of());
        }

        // The Go client takes any response for a stored retry, and commits the message.
        final boolean isGoRetry =
            RequestCode.CONSUMER_SEND_MSG_BACK == request.code() && "GO".equals(request.language());
        return isGoRetry ? null : response;
    }

    /**
     * Older clients take any error for "no offset", and start at the end of the queue. The C++ client does that after a
     * timeout too.
     */
    private static Command ofOffsetQuery(final Command request, final Command error)
    {
        if ("CPP".equals(request.language()))
        {
            return Command.response(ResultCode.SUCCESS, error.remark()).with("offset", UNKNOWN_OFFSET);
        }
        return "JAVA".equals(request.language()) && request.version() >= Command.VERSION ? error : null;
    }
}
