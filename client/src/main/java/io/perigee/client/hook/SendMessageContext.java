package io.perigee.client.hook;

import io.perigee.client.impl.CommunicationMode;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.common.message.MessageType;

import java.util.HashMap;
import java.util.Map;

/** Describes one send to a {@link SendMessageHook}. The setters change only this context, not the send. */
public class SendMessageContext
{
    private String producerGroup;
    private Message message;
    private MessageQueue mq;
    private String brokerAddr;
    private String bornHost;
    private CommunicationMode communicationMode;
    private SendResult sendResult;
    private Exception exception;
    private MessageType msgType = MessageType.Normal_Msg;
    private Object mqTraceContext;
    private Map<String, String> props = new HashMap<>();
    private String namespace;

    /** Create an empty context. */
    public SendMessageContext()
    {
    }

    public String getProducerGroup()
    {
        return producerGroup;
    }

    public void setProducerGroup(final String producerGroup)
    {
        this.producerGroup = producerGroup;
    }

    /** The message that is sent, with its unique id. A batch is a {@link io.perigee.common.message.MessageBatch}. */
    public Message getMessage()
    {
        return message;
    }

    public void setMessage(final Message message)
    {
        this.message = message;
    }

    /**
     * The target queue of the send: the queue that was chosen first or, once the send has a result, the queue that
     * stores the message. Null while the topic's route is not known.
     */
    public MessageQueue getMq()
    {
        return mq;
    }

    public void setMq(final MessageQueue mq)
    {
        this.mq = mq;
    }

    /**
     * HOST:PORT of the broker that has the queue {@link #getMq()}, according to the topic's latest route; null while it
     * is not known.
     */
    public String getBrokerAddr()
    {
        return brokerAddr;
    }

    public void setBrokerAddr(final String brokerAddr)
    {
        this.brokerAddr = brokerAddr;
    }

    public String getBornHost()
    {
        return bornHost;
    }

    public void setBornHost(final String bornHost)
    {
        this.bornHost = bornHost;
    }

    public CommunicationMode getCommunicationMode()
    {
        return communicationMode;
    }

    public void setCommunicationMode(final CommunicationMode communicationMode)
    {
        this.communicationMode = communicationMode;
    }

    /** The result of the send; null before the send, after a failure, and for a one-way send. */
    public SendResult getSendResult()
    {
        return sendResult;
    }

    public void setSendResult(final SendResult sendResult)
    {
        this.sendResult = sendResult;
    }

    /** The failure of the send; null unless the send has failed. */
    public Exception getException()
    {
        return exception;
    }

    public void setException(final Exception exception)
    {
        this.exception = exception;
    }

    public MessageType getMsgType()
    {
        return msgType;
    }

    public void setMsgType(final MessageType msgType)
    {
        this.msgType = msgType;
    }

    /**
     * The object that a hook has stored before the send, for use after the send. All hooks of the client share this
     * field.
     */
    public Object getMqTraceContext()
    {
        return mqTraceContext;
    }

    public void setMqTraceContext(final Object mqTraceContext)
    {
        this.mqTraceContext = mqTraceContext;
    }

    public Map<String, String> getProps()
    {
        return props;
    }

    public void setProps(final Map<String, String> props)
    {
        this.props = props;
    }

    /** The namespace of the producer; null if it has none. */
    public String getNamespace()
    {
        return namespace;
    }

    public void setNamespace(final String namespace)
    {
        this.namespace = namespace;
    }
}
