package io.perigee.common.compression;

import java.util.Locale;

/**
 * Algorithms that a producer can compress bodies with.
 */
public enum CompressionType
{
    /** LZ4 is the fastest algorithm. It has no levels. */
    LZ4,
    /**
     * Zstandard is as fast as ZLIB or faster, with shorter bodies. It needs a native library, which it loads itself.
     */
    ZSTD,
    /** ZLIB is the slowest algorithm. It needs nothing but the JDK. */
    ZLIB;

    /**
     * Look up a compression algorithm by its name, ignoring case.
     *
     * @throws IllegalArgumentException if no algorithm has that name.
     */
    public static CompressionType of(final String name)
    {
        try
        {
            return valueOf(name.trim().toUpperCase(Locale.ROOT));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("the compression type is '" + name + "', but must be LZ4, ZSTD or ZLIB");
        }
    }
}
