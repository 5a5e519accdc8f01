package io.perigee.client.producer;

import io.perigee.common.message.MessageExt;

/**
 * Answers the broker's checks of undecided transactions, in place of the producer's {@link TransactionListener}.
 *
 * @deprecated as in RocketMQ: use {@link TransactionListener#checkLocalTransaction(MessageExt)}.
 */
@Deprecated
public interface TransactionCheckListener
{
    LocalTransactionState checkLocalTransactionState(MessageExt msg);
}
