package io.perigee.client;

import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Result of a search.
 */
public class QueryResult
{
    private final long indexLastUpdateTimestamp;
    private final List<MessageExt> messageList;

    /**
     * Create the result of a search.
     *
     * @param indexLastUpdateTimestamp store time of the newest message, in milliseconds since the epoch.
     * @param messageList              the newest first.
     */
    public QueryResult(final long indexLastUpdateTimestamp, final List<MessageExt> messageList)
    {
        this.indexLastUpdateTimestamp = indexLastUpdateTimestamp;
        this.messageList = messageList;
    }

    /**
     * The store time of the newest message in the result. The broker's key index is guaranteed to contain all messages
     * stored up to that time.
     *
     * @return milliseconds since the epoch.
     */
    public long getIndexLastUpdateTimestamp()
    {
        return indexLastUpdateTimestamp;
    }

    /**
     * The messages.
     *
     * @return the newest first.
     */
    public List<MessageExt> getMessageList()
    {
        return messageList;
    }

    @Override
    public String toString()
    {
        return "QueryResult [indexLastUpdateTimestamp=" + indexLastUpdateTimestamp + ", messageList=" + messageList +
            "]";
    }
}
