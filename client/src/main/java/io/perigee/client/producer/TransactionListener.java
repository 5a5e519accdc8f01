package io.perigee.client.producer;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;

/** Makes and checks the local transactions of a {@link TransactionMQProducer}. Null or an exception means UNKNOW. */
public interface TransactionListener
{
    /**
     * The half message is stored: make the local transaction. Called by the thread that sends.
     *
     * @param msg with its {@linkplain Message#getTransactionId() transaction id}.
     * @param arg of the call that sends.
     */
    LocalTransactionState executeLocalTransaction(Message msg, Object arg);

    /**
     * The broker has got no outcome in time. Called by a thread for checks, at any producer of the group.
     *
     * @param msg the half message, with the same transaction id.
     */
    LocalTransactionState checkLocalTransaction(MessageExt msg);
}
