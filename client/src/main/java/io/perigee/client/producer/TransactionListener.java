package io.perigee.client.producer;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

/**
 * Runs the local transactions of a {@link TransactionMQProducer}, and reports their outcomes when the broker checks
 * them. A result of null, or an exception, counts as UNKNOW.
 */
public interface TransactionListener
{
    /**
     * Run the local transaction, after the broker has stored the message as a half message, which consumers do not get
     * yet. Called by the sending thread.
     *
     * @param msg the half message, which carries its {@linkplain Message#getTransactionId() transaction id}.
     * @param arg the argument that the application has passed to {@code sendMessageInTransaction}.
     */
    LocalTransactionState executeLocalTransaction(Message msg, Object arg);

    /**
     * Report the outcome of a local transaction for which the broker has received no commit or rollback in time. Any
     * producer of the group may get this call, in one of its threads for checks.
     *
     * @param msg the half message, with the transaction id that it had when the local transaction was run.
     */
    LocalTransactionState checkLocalTransaction(MessageExt msg);
}
