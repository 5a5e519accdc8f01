package io.perigee.client.internal.classic.producer;

import io.perigee.client.Validators;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.client.producer.TransactionSendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

/**
 * The transactions of a running producer, in the caller's thread: sends the half message, runs the local transaction,
 * and passes its end to the {@link TransactionAgent}.
 */
public final class TransactionSender
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    private final TransactionMQProducer settings;
    private final MessageSender sender;
    private final String group;
    private final CheckCalls checks;
    private final LocalTransactions local;
    private final TransactionAgent agent;

    public TransactionSender(final TransactionMQProducer settings, final MessageSender sender)
    {
        this.settings = settings;
        this.sender = sender;
        group = Namespace.of(sender.client().context()).qualify(settings.getProducerGroup());
        checks = new CheckCalls(settings, sender.client().context().nanoClock(),
            (warning) -> LOGGER.log(System.Logger.Level.WARNING, warning));
        local = new LocalTransactions(settings, sender);
        agent = new TransactionAgent(sender.client(), group, checks, local);
        agent.start();
    }

    public TransactionSendResult send(final Message msg, final TransactionListener listener, final Object arg)
        throws MQClientException
    {
        Validators.checkMessage(msg, settings.getMaxMessageSize());
        // The broker may have a half message with the present id, and its check must not find this one's commit.
        MessageAccessor.clearProperty(msg, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
        MessageClientIDSetter.setUniqID(msg);
        msg.setTransactionId(MessageClientIDSetter.getUniqID(msg));

        final HalfMessage copy = new HalfMessage(msg, group);
        final SendResult half = sendHalf(copy);
        final SendHooks hooks = sender.hooks();
        if (null != hooks)
        {
            copy.copyPropertiesTo(msg);
        }
        final LocalTransactionState state = SendStatus.SEND_OK == half.getSendStatus() ?
            LocalTransactions.ask(() -> listener.executeLocalTransaction(msg, arg), msg) :
            LocalTransactionState.ROLLBACK_MESSAGE;
        final MessageQueue queue = half.getMessageQueue();
        if (null != hooks)
        {
            local.runHooks(hooks, msg, sender.address(queue), state, false);
        }
        if (LocalTransactionState.UNKNOW != state)
        {
            agent.end(queue.getBrokerName(), half.getQueueOffset(), state);
        }

        final TransactionSendResult result = new TransactionSendResult();
        result.setSendStatus(half.getSendStatus());
        result.setMsgId(half.getMsgId());
        result.setTransactionId(half.getMsgId());
        result.setMessageQueue(queue);
        result.setQueueOffset(-1);
        result.setLocalTransactionState(state);

        return result;
    }

    public void close()
    {
        agent.close(settings.getSendMsgTimeout());
        checks.close();
    }

    private SendResult sendHalf(final HalfMessage half) throws MQClientException
    {
        try
        {
            return sender.send(half, Destination.ANY, settings.getSendMsgTimeout());
        }
        catch (final MQBrokerException ex)
        {
            throw notSent(ex).setResponseCode(ex.getResponseCode());
        }
        catch (final RemotingException ex)
        {
            throw notSent(ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw notSent(ex);
        }
    }

    private static MQClientException notSent(final Exception cause)
    {
        return new MQClientException(
            "the half message has failed, and the local transaction was not made: " + cause.getMessage(), cause);
    }
}
