package io.perigee.gateway.consume;

import io.perigee.client.StoredMessage;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.message.Compression;
import io.perigee.gateway.message.StoredFormat;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.journal.record.RecordView;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The messages of one response.
 */
public final class Batch
{
    static final String NO_ZSTD = "a consumer cannot read a message that is compressed with ZSTD: let the gateway " +
        "load zstd-jni, which needs an executable java.io.tmpdir, or use a Java client from 4.9.4 on";

    private static final int MAX_BYTES = 256 * 1024;
    /** RocketMQ's longest frame, less the other messages and the header. */
    private static final int MAX_MESSAGE_BYTES = 16 * 1024 * 1024 - 2 * MAX_BYTES;

    private final List<byte[]> messages = new ArrayList<>();
    private final InetSocketAddress host;
    private final Compression compression;
    private final byte[] addedProperties;
    private final int maxCount;
    private final int maxBytes;
    private int lengthBytes;

    public Batch(final Request request, final String clusterName)
    {
        host = request.broker().address();
        compression = Compression.of(request.command());
        // A reply to the message needs it.
        addedProperties = StoredFormat.text(Map.of("CLUSTER", clusterName));
        maxCount = Math.max(1, request.command().intValue("maxMsgNums"));
        maxBytes = Math.min(MAX_BYTES, request.command().intValue("maxMsgBytes", MAX_BYTES));
    }

    public boolean isEmpty()
    {
        return messages.isEmpty();
    }

    /** The last message may exceed the limit of bytes. */
    public boolean hasRoom()
    {
        return isEmpty() || messages.size() < maxCount && lengthBytes < maxBytes && !compression.hasFailed();
    }

    public void add(final StoredMessage message)
    {
        add(message, 0, addedProperties);
    }

    /** @param redeliveries that the record does not count. */
    public void addPopped(final StoredMessage message, final int redeliveries, final long firstPopTimeMs)
    {
        add(message, redeliveries, 0 == redeliveries ? addedProperties : StoredFormat.join(List.of(addedProperties,
            StoredFormat.text(Map.of(MessageConst.PROPERTY_FIRST_POP_TIME, Long.toString(firstPopTimeMs))))));
    }

    private void add(final StoredMessage message, final int redeliveries, final byte[] added)
    {
        final RecordView record = message.record();
        final byte[] encoded = StoredFormat.encode(record, message.topic(), host, compression, added, 0,
            StoredFormat.reconsumeTimes(record, message.topic()) + redeliveries);
        if (lacksLibrary())
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, NO_ZSTD);
        }
        if (encoded.length > MAX_MESSAGE_BYTES)
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, "message " + record.queueOffset() + " of queue " +
                record.queueId() + " is too long for RocketMQ's protocol: read it with Perigee's client, or skip it");
        }
        messages.add(encoded);
        lengthBytes += encoded.length;
    }

    public Command toResponse()
    {
        return Command.response(ResultCode.SUCCESS, "FOUND").body(StoredFormat.join(messages));
    }

    boolean lacksLibrary()
    {
        return compression.lacksLibrary();
    }

    public int maxCount()
    {
        return maxCount;
    }
}
