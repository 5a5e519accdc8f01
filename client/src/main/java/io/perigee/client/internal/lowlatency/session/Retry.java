package io.perigee.client.internal.lowlatency.session;

import io.perigee.protocol.ErrorCode;

/** The errors after which a request is repeated. Each rule includes those before it. */
public enum Retry
{
    NEVER,
    /** The broker has not executed the request, and can soon. */
    BUSY,
    /** The session or the leader has changed. The request may have been executed. */
    FAILOVER,
    /** The broker stores nothing until its master returns or its disk has room. */
    OUTAGE;

    public boolean covers(final ErrorCode status)
    {
        return switch (status)
        {
            case SEARCH_BUSY, INDEX_NOT_READY, TRANSACTION_LOADING, POLICY_UNSUPPORTED -> compareTo(BUSY) >= 0;
            case BROKER_UNREACHABLE, NOT_LEADER, TERM_ENDED, OUTCOME_UNKNOWN, NOT_A_MEMBER -> compareTo(FAILOVER) >= 0;
            case NOT_MASTER, STORAGE_FULL -> OUTAGE == this;
            default -> false;
        };
    }
}
