package io.perigee.broker.filter;

import io.perigee.protocol.ErrorCode;

/**
 * The text of a filter is refused. The message has the position or the limit, and is short enough for any frame.
 */
public final class InvalidFilterException extends Exception
{
    private static final long serialVersionUID = 1L;

    /** The code. */
    private final ErrorCode code;

    InvalidFilterException(final ErrorCode code, final String explanation)
    {
        super(explanation, null, false, false);
        this.code = code;
    }

    public ErrorCode code()
    {
        return code;
    }
}
