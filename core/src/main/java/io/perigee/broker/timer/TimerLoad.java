package io.perigee.broker.timer;

/**
 * Asks for the first keys of a range, and for their records to be read into memory.
 */
final class TimerLoad extends LoaderRequest
{
    /** First key of the range. */
    final TimerKey from = new TimerKey();
    /** The answer. Its limit is the end of the range, and falls if the range has too many keys. */
    final TimerHeap keys;
    /** Only records before this position count. */
    long endPosition;
    /** Whether the first keys may be due soon. */
    boolean isUrgent;
    /** Part of the answer: the greatest {@link TimerScanner#hiddenPosition()} of the runs. */
    long hiddenPosition;

    TimerLoad(final int maxKeys)
    {
        keys = new TimerHeap(maxKeys);
    }

    void submit(final TimerKey first, final TimerKey limit, final long newEndPosition, final boolean isNeededSoon)
    {
        from.set(first);
        endPosition = newEndPosition;
        isUrgent = isNeededSoon;
        hiddenPosition = TimerScanner.NOTHING_HIDDEN;
        keys.clear();
        keys.limit.set(limit);
        submit();
    }

    /** Returns false if the key is past the range. */
    boolean offer(final TimerKey key)
    {
        return key.isBefore(from) || key.position() >= endPosition || keys.add(key);
    }

    /** Forget the keys that were found so far. */
    void restart()
    {
        while (keys.size() > 0)
        {
            keys.removeFirst();
        }
    }
}
