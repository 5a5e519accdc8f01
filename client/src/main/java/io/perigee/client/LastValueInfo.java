package io.perigee.client;

/**
 * The limits and the key count of a topic that keeps the last message of each key, at one broker.
 *
 * @param maxKeys        number of keys that may have a value; 0 if the topic keeps no last values.
 * @param maxLengthBytes of the key, properties and body of a message together.
 * @param keyCount       number of keys that have a value.
 */
public record LastValueInfo(int maxKeys, int maxLengthBytes, int keyCount)
{
}
