package io.perigee.gateway.request;

import io.perigee.gateway.remoting.Refusal;
import io.perigee.protocol.access.Right;

/**
 * The rights that a request needs.
 */
@FunctionalInterface
public interface Need
{
    /** Any authenticated caller. */
    Need USER = (request) -> {};

    /**
     * Throw a {@link Refusal} unless the caller has the rights.
     */
    void check(Request request);

    /**
     * A right to the topic or group that a field names.
     */
    static Need right(final Right right, final String field)
    {
        return (request) -> request.caller().require(right, request.command().text(field));
    }

    /**
     * A right that takes no name.
     */
    static Need right(final Right right)
    {
        return (request) -> request.caller().require(right, "");
    }

    default Need and(final Need other)
    {
        return (request) ->
        {
            check(request);
            other.check(request);
        };
    }
}
