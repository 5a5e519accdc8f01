package io.perigee.journal;

/**
 * A view of the settings of consume queues and key index, as version 0.1 grouped them.
 *
 * @deprecated use {@code get} and {@code set} with the settings of {@link JournalContext}.
 */
@Deprecated(since = "0.2")
public final class IndexSettings
{
    public static final String CONSUME_QUEUE_PAGE_POOL_PROP_NAME = "perigee.journal.consume.queue.page.pool";
    public static final long CONSUME_QUEUE_PAGE_POOL_DEFAULT = 64 * 1024 * 1024;
    public static final String CONSUME_QUEUE_FILE_ENTRIES_PROP_NAME = "perigee.journal.consume.queue.file.entries";
    public static final int CONSUME_QUEUE_FILE_ENTRIES_DEFAULT = 300_000;
    public static final String KEY_INDEX_MEMORY_PROP_NAME = "perigee.journal.key.index.memory";
    public static final long KEY_INDEX_MEMORY_DEFAULT = 64 * 1024 * 1024;

    private static final int PAGE_ENTRIES = 200;
    private static final int MAX_FILE_ENTRIES = 107_374_000;

    private final JournalContext context;

    IndexSettings(final JournalContext context)
    {
        this.context = context;
    }

    public long consumeQueuePagePoolBytes()
    {
        return context.get(JournalContext.QUEUE_PAGE_POOL);
    }

    public IndexSettings consumeQueuePagePoolBytes(final long value)
    {
        context.set(JournalContext.QUEUE_PAGE_POOL, value);
        return this;
    }

    public int consumeQueueFileEntries()
    {
        return context.get(JournalContext.QUEUE_FILE_ENTRIES);
    }

    public IndexSettings consumeQueueFileEntries(final int value)
    {
        if (value <= 0 || value > MAX_FILE_ENTRIES || 0 != value % PAGE_ENTRIES)
        {
            throw new IllegalArgumentException(CONSUME_QUEUE_FILE_ENTRIES_PROP_NAME + " is " + value +
                ", but must be a multiple of " + PAGE_ENTRIES + " up to " + MAX_FILE_ENTRIES);
        }
        context.set(JournalContext.QUEUE_FILE_ENTRIES, value);
        return this;
    }

    public long keyIndexMemoryBytes()
    {
        return context.get(JournalContext.KEY_INDEX_MEMORY);
    }

    public IndexSettings keyIndexMemoryBytes(final long value)
    {
        context.set(JournalContext.KEY_INDEX_MEMORY, value);
        return this;
    }
}
