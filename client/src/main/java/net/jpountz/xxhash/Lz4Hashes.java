package net.jpountz.xxhash;

/**
 * For the compiler only: a call copies these parameter types into the caller's class file.
 */
public interface Lz4Hashes
{
    /** Never called. */
    static void name(
        final XXHash32JavaSafe hash32,
        final XXHash64JavaSafe hash64,
        final StreamingXXHash32JavaSafe.Factory streaming32,
        final StreamingXXHash64JavaSafe.Factory streaming64)
    {
    }
}
