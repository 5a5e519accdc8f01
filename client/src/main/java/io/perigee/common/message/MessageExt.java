package io.perigee.common.message;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.OffsetMessageId;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * A stored message.
 */
public class MessageExt extends Message
{
    private static final long serialVersionUID = 1L;

    private String brokerName;
    private int queueId;
    private int storeSize;
    private long queueOffset;
    private int sysFlag;
    private long bornTimestamp;
    private long bornTimestampNs;
    private SocketAddress bornHost;
    private long storeTimestamp;
    private long storeTimestampNs;
    private String sender = "";
    private SocketAddress storeHost;
    private String msgId;
    private long commitLogOffset;
    private int bodyCRC;
    private int reconsumeTimes;
    private long preparedTransactionOffset;

    /**
     * Create an empty message.
     */
    public MessageExt()
    {
    }

    /**
     * Create a stored message from its queue, times, hosts and id.
     *
     * @param queueId        queue of the message.
     * @param bornTimestamp  when it was sent, in ms since 1970.
     * @param bornHost       who sent it.
     * @param storeTimestamp when it was stored, in ms since 1970.
     * @param storeHost      where it is stored.
     * @param msgId          its id.
     */
    public MessageExt(
        final int queueId,
        final long bornTimestamp,
        final SocketAddress bornHost,
        final long storeTimestamp,
        final SocketAddress storeHost,
        final String msgId)
    {
        this.queueId = queueId;
        this.bornTimestamp = bornTimestamp;
        bornTimestampNs = TimeUnit.MILLISECONDS.toNanos(bornTimestamp);
        this.bornHost = bornHost;
        this.storeTimestamp = storeTimestamp;
        storeTimestampNs = TimeUnit.MILLISECONDS.toNanos(storeTimestamp);
        this.storeHost = storeHost;
        this.msgId = msgId;
    }

    /**
     * Broker that stores the message.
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
     * Queue of the message.
     *
     * @return the number of the queue, from 0.
     */
    public int getQueueId()
    {
        return queueId;
    }

    public void setQueueId(final int queueId)
    {
        this.queueId = queueId;
    }

    /**
     * The space that the message's record occupies in the broker's log.
     *
     * @return bytes.
     */
    public int getStoreSize()
    {
        return storeSize;
    }

    public void setStoreSize(final int storeSize)
    {
        this.storeSize = storeSize;
    }

    /**
     * Number of the message in its queue.
     *
     * @return the offset, from 0.
     */
    public long getQueueOffset()
    {
        return queueOffset;
    }

    public void setQueueOffset(final long queueOffset)
    {
        this.queueOffset = queueOffset;
    }

    /**
     * RocketMQ's system flags of the message.
     *
     * @return 0 in this version.
     */
    public int getSysFlag()
    {
        return sysFlag;
    }

    public void setSysFlag(final int sysFlag)
    {
        this.sysFlag = sysFlag;
    }

    /**
     * Time when the message was sent.
     *
     * @return milliseconds since 1970.
     */
    public long getBornTimestamp()
    {
        return bornTimestamp;
    }

    public void setBornTimestamp(final long bornTimestamp)
    {
        this.bornTimestamp = bornTimestamp;
        bornTimestampNs = TimeUnit.MILLISECONDS.toNanos(bornTimestamp);
    }

    /** The born time in nanoseconds since 1970, with whole microseconds. RocketMQ has no such method. */
    public long getBornTimestampNs()
    {
        return bornTimestampNs;
    }

    /** The store time in the same unit. */
    public long getStoreTimestampNs()
    {
        return storeTimestampNs;
    }

    /** As {@link RecordView#sender()}: the sender that the broker has authenticated, or an empty text. */
    public String getSender()
    {
        return sender;
    }

    /** Take the times and the sender of a stored message. */
    void stamp(final RecordView record, final String senderName)
    {
        bornTimestamp = record.bornTimestampMs();
        bornTimestampNs = record.bornTimestampNs();
        storeTimestamp = record.storeTimestampMs();
        storeTimestampNs = record.storeTimestampNs();
        sender = senderName;
    }

    /**
     * Host that sent the message.
     *
     * @return its address with port 0; null if it is not known.
     */
    public SocketAddress getBornHost()
    {
        return bornHost;
    }

    public void setBornHost(final SocketAddress bornHost)
    {
        this.bornHost = bornHost;
    }

    /**
     * Host that sent the message, as text.
     *
     * @return its IP address; null if it is not known.
     */
    public String getBornHostString()
    {
        return bornHost instanceof InetSocketAddress ?
            ((InetSocketAddress)bornHost).getAddress().getHostAddress() : null;
    }

    /**
     * Time when the message was stored.
     *
     * @return milliseconds since 1970.
     */
    public long getStoreTimestamp()
    {
        return storeTimestamp;
    }

    public void setStoreTimestamp(final long storeTimestamp)
    {
        this.storeTimestamp = storeTimestamp;
        storeTimestampNs = TimeUnit.MILLISECONDS.toNanos(storeTimestamp);
    }

    /**
     * Address of the broker that stores the message.
     *
     * @return its address.
     */
    public SocketAddress getStoreHost()
    {
        return storeHost;
    }

    public void setStoreHost(final SocketAddress storeHost)
    {
        this.storeHost = storeHost;
    }

    /**
     * Id of the message.
     */
    public String getMsgId()
    {
        return offsetMsgId();
    }

    public void setMsgId(final String msgId)
    {
        this.msgId = msgId;
    }

    /**
     * Position of the message in the log of its broker.
     *
     * @return position in bytes.
     */
    public long getCommitLogOffset()
    {
        return commitLogOffset;
    }

    public void setCommitLogOffset(final long commitLogOffset)
    {
        this.commitLogOffset = commitLogOffset;
    }

    /**
     * CRC-32 of the body.
     *
     * @return the CRC without its sign bit.
     */
    public int getBodyCRC()
    {
        return bodyCRC;
    }

    public void setBodyCRC(final int bodyCRC)
    {
        this.bodyCRC = bodyCRC;
    }

    /**
     * Number of times that a listener failed on the message.
     *
     * @return the count.
     */
    public int getReconsumeTimes()
    {
        return reconsumeTimes;
    }

    public void setReconsumeTimes(final int reconsumeTimes)
    {
        this.reconsumeTimes = reconsumeTimes;
    }

    /**
     * The log position of a transaction's uncommitted message in RocketMQ. Perigee does not set this field.
     *
     * @return 0, unless the application has set it.
     */
    public long getPreparedTransactionOffset()
    {
        return preparedTransactionOffset;
    }

    public void setPreparedTransactionOffset(final long preparedTransactionOffset)
    {
        this.preparedTransactionOffset = preparedTransactionOffset;
    }

    /**
     * The message id that was set, or else the id that encodes the message's location, which is computed only on
     * demand.
     */
    private String offsetMsgId()
    {
        if (null != msgId || null == storeHost)
        {
            return msgId;
        }
        return null == brokerName ? MessageDecoder.createMessageId(storeHost, commitLogOffset) :
            OffsetMessageId.of(brokerName, bornTimestamp, commitLogOffset);
    }

    @Override
    public String toString()
    {
        return "MessageExt [brokerName=" + brokerName + ", queueId=" + queueId + ", storeSize=" + storeSize +
            ", queueOffset=" + queueOffset + ", sysFlag=" + sysFlag + ", bornTimestamp=" + bornTimestamp +
            ", bornHost=" + bornHost + ", storeTimestamp=" + storeTimestamp + ", storeHost=" + storeHost +
            ", msgId=" + offsetMsgId() + ", commitLogOffset=" + commitLogOffset + ", bodyCRC=" + bodyCRC +
            ", reconsumeTimes=" + reconsumeTimes + ", preparedTransactionOffset=" + preparedTransactionOffset +
            ", toString()=" + super.toString() + "]";
    }
}
