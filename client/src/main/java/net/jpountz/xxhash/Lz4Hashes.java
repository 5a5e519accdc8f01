package net.jpountz.xxhash;

/**
 * Exists for the compiler only. A call of its method copies the parameter types, which are non-public classes of
 * lz4-java, into the caller's class file.
 */
public interface Lz4Hashes
{
    /** This method is never executed; it exists only to name its parameter types for the compiler. */
    static void name(
        final XXHash32JavaSafe hash32,
        final XXHash64JavaSafe hash64,
        final StreamingXXHash32JavaSafe.Factory streaming32,
        final StreamingXXHash64JavaSafe.Factory streaming64)
    {
    }
}
