package io.perigee.client.internal.classic.consumer.dispatch;

/**
 * The text of a number that many messages in a row share, such as the end of their queue. Any thread may use it.
 */
public final class DecimalText
{
    private record Entry(long value, String text)
    {
    }

    /** An entry is immutable, so a race costs one more conversion at most. */
    private Entry last = new Entry(0, "0");

    public String of(final long value)
    {
        Entry entry = last;
        if (entry.value != value)
        {
            entry = new Entry(value, Long.toString(value));
            last = entry;
        }
        return entry.text;
    }
}
