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
 */
public record InputMessage(
    long line, byte[] key, byte[] bytes, int bodyOffset, Map<String, String> properties, String broker, int queueId)
{
}
