package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.watch.WatchList;

import java.nio.charset.StandardCharsets;

/** The messages of a topic that a reader wants, and the ids of its SQL filter and its tags in the delivery session. */
public class TopicSelection
{
    /** More do not fit into a pull, and need a list. */
    private static final int MAX_TAG_HASHES = 64;
    private static final long[] NO_TAGS = {};

    int topicId;

    private final TopicFilter filter;
    private final TagFilter tags;
    private HeldKeys heldKeys;
    private final long[] tagHashes;
    private final int filterId;
    /** Null until a session sends the filter, which many selections can share. */
    private byte[] sql;
    private int tagListId;
    private ErrorCode sqlRefusal = ErrorCode.OK;
    private String sqlRefusalDetail = "";

    /** @param index of the filter among those of the session. */
    public TopicSelection(final TopicFilter filter, final TagFilter tags, final int index)
    {
        this.filter = filter;
        this.filterId = filter.sql().isEmpty() ? 0 : index + 1;
        this.tags = tags;
        this.tagHashes = tags.hashes();
    }

    boolean hasWatchList()
    {
        return false;
    }

    public boolean readsLastValues()
    {
        return filter.readsLastValues();
    }

    public String name()
    {
        return filter.name();
    }

    public TopicFilter filter()
    {
        return filter;
    }

    public int topicId()
    {
        return topicId;
    }

    public void topicId(final int id)
    {
        topicId = id;
    }

    public TagFilter tags()
    {
        return tags;
    }

    /** Null unless it reads last values for an application that ignores the start of a snapshot. */
    public HeldKeys heldKeys()
    {
        return heldKeys;
    }

    public void heldKeys(final HeldKeys keys)
    {
        heldKeys = keys;
    }

    public boolean needsTagList()
    {
        return tagHashes.length > MAX_TAG_HASHES && tagHashes.length <= WatchList.MAX_PATTERNS;
    }

    /** Names the tags in this session; 0 unless the broker has accepted them as a list. */
    int tagListId()
    {
        return tagListId;
    }

    public void tagListId(final int id)
    {
        tagListId = id;
    }

    /** Those that a pull carries itself. */
    public long[] tagHashes()
    {
        return tagHashes.length <= MAX_TAG_HASHES ? tagHashes : NO_TAGS;
    }

    public boolean hasSql()
    {
        return 0 != filterId;
    }

    /** Text of the SQL filter in UTF-8. */
    public byte[] sql()
    {
        sql = null == sql ? filter.sql().getBytes(StandardCharsets.UTF_8) : sql;
        return sql;
    }

    /** Names the SQL filter in each session; 0 without one. */
    public int filterId()
    {
        return filterId;
    }

    /** Why the broker has refused the SQL filter in this session; OK if it has not. */
    public ErrorCode sqlRefusal()
    {
        return sqlRefusal;
    }

    public String sqlRefusalDetail()
    {
        return sqlRefusalDetail;
    }

    /** The broker refuses the SQL filter. Returns false if the other topics must not be read without this one. */
    public boolean tryRefuseAlone(final ErrorCode code, final String detail)
    {
        sqlRefusal = code;
        sqlRefusalDetail = detail;
        return filter.isRefusedAlone();
    }

    public void onSqlAccepted()
    {
        sqlRefusal = ErrorCode.OK;
    }

    /** Whether the broker leaves messages out. */
    public boolean hasGaps()
    {
        return tagHashes().length > 0 || 0 != tagListId || hasWatchList() || hasSql();
    }

    /** Whether a session must define keys or tags before it pulls. */
    public boolean needsList()
    {
        return hasWatchList() || needsTagList();
    }

    public boolean hasDeniedKeys()
    {
        return false;
    }
}
