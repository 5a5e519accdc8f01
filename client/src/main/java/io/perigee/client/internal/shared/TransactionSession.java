package io.perigee.client.internal.shared;

import io.perigee.client.BrokerInfo;
import io.perigee.client.TransactionInfo;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/** A producer of a group at the master or leader of one broker: sends ends, and takes checks. Belongs to one thread. */
public interface TransactionSession
{
    /** Called from the poll. Throws nothing. */
    interface Listener
    {
        /** How many more checks it takes now. */
        int roomForChecks();

        /**
         * @param message has a buffer of its own.
         */
        void onCheck(TransactionInfo transaction, RecordView message);

        void onEnded(long id, boolean isCommit, ErrorCode status);
    }

    /** The next polls send it until it is answered. */
    void end(long id, boolean isCommit);

    /** A listener has answered a check without an outcome. Only such checks count towards the broker's limit. */
    void leaveOpen(long id);

    int poll();

    int pendingEnds();

    /** Whether answers are due soon. */
    boolean isExpecting();

    boolean isConnected();

    BrokerInfo broker();

    ErrorCode fault();

    /** Of the fault; may be empty. */
    String explanation();

    /** The outcome of the ends without an answer is unknown. */
    void close();
}
