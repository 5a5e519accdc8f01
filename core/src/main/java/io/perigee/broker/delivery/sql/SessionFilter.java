package io.perigee.broker.delivery.sql;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.filter.InvalidFilterException;
import io.perigee.broker.filter.SqlFilter;
import io.perigee.protocol.ErrorCode;

import java.nio.charset.StandardCharsets;

/**
 * A SQL filter that a client has defined for the pulls of its session. Delivery collects the text; then the
 * {@link FilterEvaluator} compiles it, and alone uses the result.
 */
final class SessionFilter
{
    final DeliverySession session;
    final int id;
    final byte[] text;
    /** Bytes of the text that have arrived. */
    int receivedLength;
    /** Whether the reply is still to be sent, after the whole text has arrived. */
    boolean isReplyDue;

    private SqlFilter compiled;
    private String explanation = "";
    private volatile ErrorCode status;

    SessionFilter(final DeliverySession session, final int id, final int lengthBytes)
    {
        this.session = session;
        this.id = id;
        this.text = new byte[lengthBytes];
    }

    void compile()
    {
        try
        {
            compiled = new SqlFilter(new String(text, StandardCharsets.UTF_8));
            status = ErrorCode.OK;
        }
        catch (final InvalidFilterException ex)
        {
            explanation = ex.getMessage();
            status = ex.code();
        }
    }

    /** Null until it is compiled or refused. */
    ErrorCode status()
    {
        return status;
    }

    String explanation()
    {
        return explanation;
    }

    SqlFilter compiled()
    {
        return compiled;
    }
}
