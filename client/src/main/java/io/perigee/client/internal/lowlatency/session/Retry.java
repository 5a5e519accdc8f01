package io.perigee.client.internal.lowlatency.session;

import io.perigee.protocol.ErrorCode;

/** The kinds of errors after which a request is repeated. Each rule includes those before it. */
public enum Retry
{
    NEVER, BUSY, FAILOVER, OUTAGE;

    public boolean covers(final ErrorCode status)
    {
        return switch (status.kind())
        {
            case BUSY -> compareTo(BUSY) >= 0;
            case FAILOVER -> compareTo(FAILOVER) >= 0;
            case OUTAGE -> OUTAGE == this;
            default -> false;
        };
    }
}
