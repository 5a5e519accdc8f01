package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/**
 * Receives the replies to each request. A request ends once, with its last reply or with a failure. Called by
 * {@link Requester#poll(ReplyHandler, int)} only. The handler may send requests, but must not throw.
 */
public interface ReplyHandler
{
    /**
     * A reply has arrived. Further ones follow unless it {@linkplain Requester#isLast is the last}.
     *
     * @param requestId as the request returned it.
     * @param reply     in the transport's buffer; valid during the call only.
     */
    void onReply(long requestId, RecordView reply);

    /**
     * A request has ended without its last reply.
     *
     * @param code NO_REPLY if no reply has come within the timeout, REPLY_MISSED if a later one may be lost, or why the
     *             broker has refused the request.
     */
    void onFailure(long requestId, ErrorCode code);
}
