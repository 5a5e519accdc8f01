package net.jpountz.lz4;

/**
 * Exists for the compiler only. A call of its method copies the parameter types, which are non-public classes of
 * lz4-java, into the caller's class file.
 */
public interface Lz4Codecs
{
    /** This method is never executed; it exists only to name its parameter types for the compiler. */
    static void name(
        final LZ4JavaSafeCompressor fast,
        final LZ4HCJavaSafeCompressor high,
        final LZ4JavaSafeFastDecompressor trusting,
        final LZ4JavaSafeSafeDecompressor safe)
    {
    }
}
