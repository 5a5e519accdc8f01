package io.perigee.broker.lastvalue;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValuesReplyEncoder;
import io.perigee.protocol.LastValuesRequestDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Reads or changes the limits of a topic's last values. A change holds back all later events until it is committed, so
 * that every message after its record is checked against the new limits.
 */
public final class LastValuesRequest extends Request
{
    private static final int DEFAULT_MAX_LENGTH = 256;

    private final TopicTable topics;
    private final LastValueKeys keys;
    private final RecordWriter writer;
    private final UncommittedMetadata uncommitted;
    private final int maxReservedBytes;
    private String name;
    private int maxKeys;
    private int maxLengthBytes;
    private LastValueLimits limits = LastValueLimits.NONE;
    private int keyCount;
    /** Null unless the topic starts or stops keeping last values. */
    private LastValuesNotice notice;

    /**
     * @param maxReservedBytes that the limits of all topics may reserve.
     */
    public LastValuesRequest(
        final TopicTable topics,
        final LastValueKeys keys,
        final RecordWriter writer,
        final UncommittedMetadata uncommitted,
        final int maxReservedBytes)
    {
        super(LastValuesRequestDecoder.TEMPLATE_ID);
        this.topics = topics;
        this.keys = keys;
        this.writer = writer;
        this.uncommitted = uncommitted;
        this.maxReservedBytes = maxReservedBytes;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final LastValuesRequestDecoder frame = new LastValuesRequestDecoder();
        frame.wrapAndApplyHeader(buffer, offset, header);
        maxKeys = frame.maxKeys();
        maxLengthBytes = frame.maxLengthBytes();
        name = frame.topicName();

        return maxKeys < 0 ? RequestKind.LAST_VALUES_DESCRIBE : RequestKind.LAST_VALUES_ALTER;
    }

    @Override
    public String topicName()
    {
        return name;
    }

    @Override
    public String changeDetail()
    {
        return "keys " + maxKeys + " length " + maxLengthBytes;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (uncommitted.isChanging())
        {
            return false;
        }

        final Topic topic = topics.byName(name);
        if (null == topic)
        {
            return null == topics.created().get(name) && finish(ErrorCode.TOPIC_NOT_FOUND);
        }

        final TopicKeys topicKeys = keys.topic(topic.id());
        limits = null == topicKeys ? LastValueLimits.NONE : topicKeys.limits();
        keyCount = null == topicKeys ? 0 : topicKeys.count();
        final LastValueLimits wanted = wantedLimits();

        return wanted.equals(limits) || isRefused(wanted) || change(topic, wanted);
    }

    @Override
    public void complete(final Clients clients)
    {
        super.complete(clients);
        if (ErrorCode.OK.status() == status)
        {
            clients.announceToWatchers(notice);
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return new LastValuesReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .status(status)
            .maxKeys(limits.maxKeys())
            .maxLengthBytes(limits.maxLengthBytes())
            .keyCount(keyCount)
            .reachedLimit(limit)
            .encodedLength();
    }

    private LastValueLimits wantedLimits()
    {
        if (maxKeys <= 0)
        {
            return 0 == maxKeys ? LastValueLimits.NONE : limits;
        }

        final int lengthBefore = 0 == limits.maxKeys() ? DEFAULT_MAX_LENGTH : limits.maxLengthBytes();

        return new LastValueLimits(maxKeys, 0 == maxLengthBytes ? lengthBefore : maxLengthBytes);
    }

    private boolean isRefused(final LastValueLimits wanted)
    {
        if (SystemTopics.FEEDS.equals(name))
        {
            return finish(ErrorCode.FEED_TOPIC_RESERVED);
        }
        if (0 == wanted.maxKeys())
        {
            return false;
        }
        // The broker writes the topics of retries and dead letters itself, without a check.
        if (!wanted.isValid() || wanted.maxKeys() < keyCount || name.startsWith("%"))
        {
            return finish(ErrorCode.LAST_VALUE_LIMITS_INVALID);
        }

        final long growth = wanted.reservedBytes() - limits.reservedBytes();

        return !require(
            growth <= 0 || keys.reservedBytes() + growth <= maxReservedBytes, Limit.LAST_VALUES, maxReservedBytes) ||
            !requireHeap(writer, RowCost.LAST_VALUE_BYTE, growth);
    }

    /** Returns false after the append, too: the request is served again, and then finds its limits. */
    private boolean change(final Topic topic, final LastValueLimits wanted)
    {
        final long end = wanted.append(writer, topic.id());
        if (end < 0)
        {
            return refuseAppend(end);
        }
        uncommitted.onChange(end);
        endPosition = end;
        if (0 == limits.maxKeys() || 0 == wanted.maxKeys())
        {
            notice = new LastValuesNotice(topic.id(), wanted.maxKeys() > 0);
        }

        return false;
    }
}
