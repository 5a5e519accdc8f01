package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.TransactionInfo;
import io.perigee.client.hook.EndTransactionContext;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.internal.classic.message.MessageExtReader;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.record.RecordView;
import io.perigee.platform.address.HostPort;

import java.util.function.Supplier;

/**
 * Calls the application about its local transactions: the listener for their state, and then the hooks.
 *
 * @param settings with the listeners.
 * @param sender   with the hooks.
 */
record LocalTransactions(TransactionMQProducer settings, MessageSender sender)
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    boolean canCheck()
    {
        return null != settings.getTransactionListener() || hasCheckListener();
    }

    /** The answer to the check of a broker. Called by a thread for checks. */
    LocalTransactionState check(final TransactionInfo transaction, final RecordView record, final BrokerInfo broker)
    {
        final MessageExt msg = new MessageExtReader().read(record, transaction.topic(), broker);
        msg.setQueueOffset(-1);
        msg.setTransactionId(MessageClientIDSetter.getUniqID(msg));
        MessageAccessor.putProperty(
            msg, MessageConst.PROPERTY_TRANSACTION_CHECK_TIMES, Integer.toString(transaction.checkCount()));
        final LocalTransactionState state = ask(() -> checkLocalTransaction(msg), msg);
        final SendHooks hooks = sender.hooks();
        if (null != hooks)
        {
            final String address = HostPort.text(broker.address().host(), broker.address().requestPort());
            runHooks(hooks, msg, address, state, true);
        }
        return state;
    }

    @SuppressWarnings("deprecation")
    private boolean hasCheckListener()
    {
        return null != settings.getTransactionCheckListener();
    }

    @SuppressWarnings("deprecation")
    private LocalTransactionState checkLocalTransaction(final MessageExt msg)
    {
        return hasCheckListener() ? settings.getTransactionCheckListener().checkLocalTransactionState(msg) :
            settings.getTransactionListener().checkLocalTransaction(msg);
    }

    void runHooks(
        final SendHooks hooks,
        final Message msg,
        final String brokerAddress,
        final LocalTransactionState state,
        final boolean isCheck)
    {
        final EndTransactionContext context = new EndTransactionContext();
        context.setProducerGroup(settings.getProducerGroup());
        context.setMessage(msg);
        context.setBrokerAddr(brokerAddress);
        context.setMsgId(MessageClientIDSetter.getUniqID(msg));
        context.setTransactionId(msg.getTransactionId());
        context.setTransactionState(state);
        context.setFromTransactionCheck(isCheck);
        hooks.onTransactionEnd(context, sender.client().context().epochClock());
    }

    static LocalTransactionState ask(final Supplier<LocalTransactionState> listener, final Message msg)
    {
        try
        {
            final LocalTransactionState state = listener.get();
            return null == state ? LocalTransactionState.UNKNOW : state;
        }
        catch (final Throwable failure)
        {
            LOGGER.log(System.Logger.Level.WARNING,
                "the TransactionListener threw, so transaction " + msg.getTransactionId() + " stays open", failure);
            return LocalTransactionState.UNKNOW;
        }
    }
}
