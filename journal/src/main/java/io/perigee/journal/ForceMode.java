package io.perigee.journal;

/**
 * How version 0.1 made stores durable.
 *
 * @deprecated without effect: segments are written with {@link JournalContext#DIRECT_IO}.
 */
@Deprecated(since = "0.2")
public enum ForceMode
{
    MAPPED,
    CHANNEL
}
