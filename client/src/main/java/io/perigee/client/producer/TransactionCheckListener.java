package io.perigee.client.producer;

import io.perigee.common.message.MessageExt;

/**
 * Answers the checks of a producer, in the place of its {@link TransactionListener}.
 *
 * @deprecated as in RocketMQ: use {@link TransactionListener#checkLocalTransaction(MessageExt)}.
 */
@Deprecated
public interface TransactionCheckListener
{
    LocalTransactionState checkLocalTransactionState(MessageExt msg);
}
