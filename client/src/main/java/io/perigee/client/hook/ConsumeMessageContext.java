package io.perigee.client.hook;

import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes one call of a message listener to a {@link ConsumeMessageHook}. The setters change only this object, and do
 * not affect the listener call.
 */
public class ConsumeMessageContext
{
    private String consumerGroup;
    private List<MessageExt> msgList;
    private MessageQueue mq;
    private boolean success;
    private String status;
    private Object mqTraceContext;
    private Map<String, String> props = new HashMap<>();
    private String namespace;

    /** Create an empty context. */
    public ConsumeMessageContext()
    {
    }

    public String getConsumerGroup()
    {
        return consumerGroup;
    }

    public void setConsumerGroup(final String consumerGroup)
    {
        this.consumerGroup = consumerGroup;
    }

    /** The messages of the call, in a list that cannot be changed. */
    public List<MessageExt> getMsgList()
    {
        return msgList;
    }

    public void setMsgList(final List<MessageExt> msgList)
    {
        this.msgList = msgList;
    }

    public MessageQueue getMq()
    {
        return mq;
    }

    public void setMq(final MessageQueue mq)
    {
        this.mq = mq;
    }

    public boolean isSuccess()
    {
        return success;
    }

    public void setSuccess(final boolean success)
    {
        this.success = success;
    }

    /** The name of the status that the listener has returned; null before the listener is called. */
    public String getStatus()
    {
        return status;
    }

    public void setStatus(final String status)
    {
        this.status = status;
    }

    /**
     * The object that a hook has stored before the listener ran, for use after the listener. All hooks of the client
     * share this field.
     */
    public Object getMqTraceContext()
    {
        return mqTraceContext;
    }

    public void setMqTraceContext(final Object mqTraceContext)
    {
        this.mqTraceContext = mqTraceContext;
    }

    /**
     * The properties of the call. After a listener has run they include
     * {@link io.perigee.common.MixAll#CONSUME_CONTEXT_TYPE}.
     */
    public Map<String, String> getProps()
    {
        return props;
    }

    public void setProps(final Map<String, String> props)
    {
        this.props = props;
    }

    /** The namespace of the consumer; null if it has none. */
    public String getNamespace()
    {
        return namespace;
    }

    public void setNamespace(final String namespace)
    {
        this.namespace = namespace;
    }
}
