package io.perigee.server.command.message;

import java.util.Map;

/**
 * A message as the input of {@code pub} has it.
 *
 * @param line       of the input in which it starts, from 1.
 * @param key        null for none.
 * @param bytes      that end with the body.
 * @param bodyOffset in the bytes.
 * @param properties with the tag.
 * @param broker     that it was read from; null if that is not known.
 * @param queueId    that it was read from; -1 if that is not known.
 * @param exact      attributes that the properties do not show.
 */
public record InputMessage(
    long line,
    byte[] key,
    byte[] bytes,
    int bodyOffset,
    Map<String, String> properties,
    String broker,
    int queueId,
    Exact exact)
{
    /**
     * Attributes as they were stored.
     *
     * @param tagHash    null for that of the tag.
     * @param userFlag   0 for none.
     * @param properties that replace those in text; null for none.
     */
    record Exact(Integer tagHash, int userFlag, byte[] properties)
    {
        static final Exact NONE = new Exact(null, 0, null);
    }

    /** A message with only key and body. */
    InputMessage(final long line, final byte[] key, final byte[] bytes, final int bodyOffset)
    {
        this(line, key, bytes, bodyOffset, Map.of(), null, -1, Exact.NONE);
    }
}
