package io.perigee.client.internal.classic.message;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.zip.CRC32;

/**
 * Makes RocketMQ's messages of records: a copy. Belongs to one thread.
 */
public final class MessageExtReader
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** At the start of a unique id. */
    private static final int ADDRESS_DIGITS = 8;

    private final CRC32 crc = new CRC32();
    private final PropertyReader properties = new PropertyReader();
    private BrokerInfo lastBroker;
    private InetSocketAddress lastBrokerAddress;
    private String lastUniqId = "";
    private InetSocketAddress lastBornHost;
    private String lastSender = "";
    private boolean isCompressionFaultLogged;

    /**
     * Copy a message.
     *
     * @param broker that has stored it.
     */
    public MessageClientExt read(final RecordView view, final String topic, final BrokerInfo broker)
    {
        final MessageClientExt message = readAsStored(view, topic, broker);
        setBody(message, restore(message, false));

        return message;
    }

    /** Copy a message with its body as it is stored. It is complete after {@link #restoreBody}. */
    public MessageClientExt readAsStored(final RecordView view, final String topic, final BrokerInfo broker)
    {
        if (lastBroker != broker)
        {
            resolve(broker);
        }
        final MessageClientExt message = new MessageClientExt();
        properties.read(view, MessageAccessor.properties(message));
        message.setTopic(topic);
        message.setFlag(view.userFlag());
        message.setBrokerName(broker.name());
        message.setQueueId(view.queueId());
        message.setStoreSize(view.length());
        message.setQueueOffset(view.queueOffset());
        lastSender = lastSender.contentEquals(view.sender()) ? lastSender : view.sender().toString();
        MessageAccessor.stamp(message, view, lastSender);
        message.setBornHost(bornHost(message));
        message.setStoreHost(lastBrokerAddress);
        message.setCommitLogOffset(view.position());
        message.setReconsumeTimes(view.reconsumeCount());

        final byte[] body = new byte[view.bodyLength()];
        view.buffer().getBytes(view.bodyOffset(), body);
        message.setBody(body);

        return message;
    }

    /**
     * Decompress the body of a message, and set its CRC. The message is unchanged if this throws.
     *
     * @throws PerigeeException if the library of its algorithm is missing.
     */
    public void restoreBody(final MessageClientExt message)
    {
        setBody(message, restore(message, true));
    }

    private void setBody(final MessageClientExt message, final byte[] body)
    {
        crc.reset();
        crc.update(body);
        message.setBodyCRC((int)crc.getValue() & Integer.MAX_VALUE);
        message.setBody(body);
    }

    /** Messages carry the IP address 0.0.0.0 while the name of their broker's host is not known here. */
    private void resolve(final BrokerInfo broker)
    {
        final String host = broker.address().host();
        final int port = broker.address().requestPort();
        final InetAddress address = HostNames.SYSTEM.lastAddress(host);
        final boolean isPending = null == address && null != HostNames.SYSTEM.resolve(host, port);
        lastBroker = isPending ? null : broker;
        lastBrokerAddress = new InetSocketAddress(null == address ? inetAddress(host, new byte[4]) : address, port);
    }

    /** Remove the mark of a compressed body. A body that cannot be restored stays as it is, and so does its mark. */
    private byte[] restore(final MessageClientExt message, final boolean mayWait)
    {
        final byte[] storedBody = message.getBody();
        final String mark = CommonProperty.COMPRESSED.of(message);
        if (null == mark)
        {
            return storedBody;
        }
        final byte[] body = BodyCompression.restore(storedBody, mark);
        if (null != body)
        {
            MessageAccessor.clearProperty(message, MessageConst.PROPERTY_COMPRESSED);
            return body;
        }
        if (mayWait && BodyCompression.lacksLibrary(mark))
        {
            throw new PerigeeException(ErrorCode.MESSAGE_UNDECODABLE, BodyCompression.explainFailure(mark));
        }
        if (!isCompressionFaultLogged)
        {
            isCompressionFaultLogged = true;
            LOGGER.log(System.Logger.Level.WARNING, "the body of message " + message.getOffsetMsgId() + " in topic " +
                message.getTopic() + " cannot be decompressed. It is passed on as it is stored, like further ones. " +
                BodyCompression.explainFailure(mark));
        }
        return storedBody;
    }

    private InetSocketAddress bornHost(final MessageClientExt message)
    {
        final String uniqId = MessageClientIDSetter.getUniqID(message);
        if (null == uniqId)
        {
            return null;
        }
        if (uniqId.length() != lastUniqId.length() || !uniqId.regionMatches(0, lastUniqId, 0, ADDRESS_DIGITS))
        {
            final byte[] address = MessageClientIDSetter.getIPFromID(uniqId);
            lastUniqId = uniqId;
            lastBornHost = null == address ? null : new InetSocketAddress(inetAddress(null, address), 0);
        }
        return lastBornHost;
    }

    private static InetAddress inetAddress(final String host, final byte[] address)
    {
        try
        {
            return InetAddress.getByAddress(host, address);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalStateException("four bytes are always an address", ex);
        }
    }
}
