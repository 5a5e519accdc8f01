package net.jpountz.lz4;

/**
 * For the compiler only: a call copies these parameter types into the caller's class file.
 */
public interface Lz4Codecs
{
    /** Never called. */
    static void name(
        final LZ4JavaSafeCompressor fast,
        final LZ4HCJavaSafeCompressor high,
        final LZ4JavaSafeFastDecompressor trusting,
        final LZ4JavaSafeSafeDecompressor safe)
    {
    }
}
