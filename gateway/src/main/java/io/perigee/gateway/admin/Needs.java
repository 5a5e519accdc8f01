package io.perigee.gateway.admin;

import io.perigee.gateway.request.Need;
import io.perigee.protocol.access.Right;

/** The rights that several administrative requests need. */
final class Needs
{
    static final Need SEE_TOPIC = (request) ->
    {
        final String topic = request.command().text("topic");
        if (!request.caller().seesTopic(topic))
        {
            request.caller().require(Right.READ, topic);
        }
    };

    private Needs()
    {
    }

    static Need seeGroup(final String field)
    {
        return (request) ->
        {
            final String group = request.command().text(field);
            if (!request.caller().seesGroup(group))
            {
                request.caller().require(Right.GROUPS, group);
            }
        };
    }
}
