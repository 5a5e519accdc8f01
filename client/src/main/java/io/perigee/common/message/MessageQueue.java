package io.perigee.common.message;

import java.io.Serializable;
import java.util.Objects;

/** Identifies a queue by its topic, the name of its broker, and its queue id. */
public class MessageQueue implements Comparable<MessageQueue>, Serializable
{
    private static final long serialVersionUID = 1L;

    private String topic;
    private String brokerName;
    private int queueId;

    /**
     * Create a queue name without topic and broker.
     */
    public MessageQueue()
    {
    }

    /**
     * Create a copy of a queue name.
     *
     * @param other to copy.
     */
    public MessageQueue(final MessageQueue other)
    {
        this(other.topic, other.brokerName, other.queueId);
    }

    /**
     * Create the name of a queue from its topic, broker and number.
     *
     * @param brokerName name of the broker.
     * @param queueId    number of the queue, from 0.
     */
    public MessageQueue(final String topic, final String brokerName, final int queueId)
    {
        this.topic = topic;
        this.brokerName = brokerName;
        this.queueId = queueId;
    }

    /**
     * Name of the topic.
     */
    public String getTopic()
    {
        return topic;
    }

    public void setTopic(final String topic)
    {
        this.topic = topic;
    }

    /**
     * Name of the broker.
     */
    public String getBrokerName()
    {
        return brokerName;
    }

    public void setBrokerName(final String brokerName)
    {
        this.brokerName = brokerName;
    }

    /**
     * Number of the queue.
     *
     * @return the number, from 0.
     */
    public int getQueueId()
    {
        return queueId;
    }

    public void setQueueId(final int queueId)
    {
        this.queueId = queueId;
    }

    @Override
    public int hashCode()
    {
        return 31 * (31 * Objects.hashCode(brokerName) + queueId) + Objects.hashCode(topic);
    }

    @Override
    public boolean equals(final Object obj)
    {
        if (this == obj)
        {
            return true;
        }
        if (null == obj || getClass() != obj.getClass())
        {
            return false;
        }
        final MessageQueue other = (MessageQueue)obj;
        return queueId == other.queueId && Objects.equals(topic, other.topic) &&
            Objects.equals(brokerName, other.brokerName);
    }

    @Override
    public String toString()
    {
        return "MessageQueue [topic=" + topic + ", brokerName=" + brokerName + ", queueId=" + queueId + "]";
    }

    @Override
    public int compareTo(final MessageQueue other)
    {
        final int byTopic = topic.compareTo(other.topic);
        if (0 != byTopic)
        {
            return byTopic;
        }
        final int byBroker = brokerName.compareTo(other.brokerName);
        return 0 != byBroker ? byBroker : Integer.compare(queueId, other.queueId);
    }
}
