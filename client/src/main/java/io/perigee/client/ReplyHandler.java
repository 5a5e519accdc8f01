package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/**
 * Receives one outcome for each request. Called by {@link Requester#poll(ReplyHandler, int)} only. The handler may send
 * requests, but must not throw.
 */
public interface ReplyHandler
{
    /**
     * The first reply to a request has arrived.
     *
     * @param requestId as the request returned it.
     * @param reply     in the transport's buffer; valid during the call only.
     */
    void onReply(long requestId, RecordView reply);

    /**
     * A request has ended without a reply.
     *
     * @param code NO_REPLY after the timeout, or why the broker has refused the request.
     */
    void onFailure(long requestId, ErrorCode code);
}
