package io.perigee.client.internal.shared;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.perigee.common.compression.CompressionType;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.Lz4Codecs;
import net.jpountz.xxhash.Lz4Hashes;
import net.jpountz.xxhash.XXHashFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Compresses and restores message bodies. A compressed body needs a mark, which names the algorithm and the original
 * length, as in {@code LZ4:12345}. RocketMQ's clients give no length, and write LZ4 frames
 * instead of blocks; their mark is like {@code LZ4:stream}.
 */
public final class BodyCompression
{
    /** Longest body that any broker accepts. */
    public static final int MAX_LENGTH = 64 * 1024 * 1024;
    /** A longer stream is measured first, so that one without an end takes no memory. */
    private static final int MAX_UNMEASURED_LENGTH = 1024 * 1024;
    private static final char SEPARATOR = ':';
    private static final String STREAM = "stream";

    private BodyCompression()
    {
    }

    /**
     * Compress a body.
     *
     * @param level of the algorithm, if it has levels.
     * @return null if it does not become shorter.
     */
    public static byte[] compress(final byte[] body, final CompressionType type, final int level)
    {
        final byte[] compressed = switch (type)
        {
            case LZ4 -> lz4().fastCompressor().compress(body);
            case ZSTD -> Zstd.compress(body, level);
            case ZLIB -> deflate(body, level);
        };
        return compressed.length < body.length ? compressed : null;
    }

    /** The mark of a compressed body. */
    public static String mark(final CompressionType type, final int originalLength)
    {
        return type.name() + SEPARATOR + originalLength;
    }

    /**
     * The mark of a body that a client of RocketMQ has compressed.
     */
    public static String streamMark(final CompressionType type)
    {
        return type.name() + SEPARATOR + STREAM;
    }

    /**
     * Restore a body. Safe for arbitrary input.
     *
     * @return null if body and mark do not fit, or a library is missing.
     */
    public static byte[] restore(final byte[] compressed, final String mark)
    {
        return restore(compressed, mark, MAX_LENGTH);
    }

    /** As {@link #restore(byte[], String)}, but also null if the body would be longer than a bound. */
    public static byte[] restore(final byte[] compressed, final String mark, final int maxLength)
    {
        final int separator = mark.indexOf(SEPARATOR);
        if (separator < 0)
        {
            return null;
        }
        try
        {
            final CompressionType type = CompressionType.valueOf(mark.substring(0, separator));
            if (streamMark(type).equals(mark))
            {
                return restoreStream(compressed, type, maxLength);
            }
            final int length = Integer.parseInt(mark.substring(separator + 1));
            if (length < 1 || length > maxLength)
            {
                return null;
            }
            final byte[] body = new byte[length];
            final long restoredLength = switch (type)
            {
                case LZ4 -> lz4().safeDecompressor()
                    .decompress(compressed, 0, compressed.length, body, 0);
                case ZSTD -> Zstd.decompressByteArray(body, 0, length, compressed, 0, compressed.length);
                case ZLIB -> inflate(compressed, body);
            };
            return length == restoredLength ? body : null;
        }
        catch (final DataFormatException | IOException | RuntimeException | LinkageError | AssertionError ex)
        {
            return null; // each library has exceptions of its own
        }
    }

    /** Why a body with a mark could not be restored, and the fix if there is one. Safe for arbitrary input. */
    public static String explainFailure(final String mark)
    {
        return lacksLibrary(mark) ? libraryHint(CompressionType.valueOf(mark.substring(0, mark.indexOf(SEPARATOR)))) :
            "The body is too long, or does not match its compression mark.";
    }

    /** Whether a mark names an algorithm whose library cannot be loaded. */
    public static boolean lacksLibrary(final String mark)
    {
        for (final CompressionType type : CompressionType.values())
        {
            try
            {
                if (mark.startsWith(type.name() + SEPARATOR))
                {
                    compress(new byte[1], type, 1);
                }
            }
            catch (final LinkageError ex)
            {
                return true;
            }
        }
        return false;
    }

    /** What to do when the library of an algorithm cannot be loaded. */
    public static String libraryHint(final CompressionType type)
    {
        return "The library for " + type + " cannot be loaded: add " +
            (CompressionType.LZ4 == type ? "at.yawk.lz4:lz4-java" : "com.github.luben:zstd-jni for this platform") +
            " to the class path, with all its classes.";
    }

    /** The library loads its codecs by name, and reports a missing one as an {@link AssertionError}. */
    private static LZ4Factory lz4()
    {
        try
        {
            return LZ4Factory.safeInstance();
        }
        catch (final AssertionError error)
        {
            throw new LinkageError("lz4-java is incomplete", error);
        }
    }

    /**
     * Never called. The signatures of these calls name the classes that lz4-java loads by name, so a minimized jar
     * keeps them. Class literals cannot, as they are not public; a service file would break the module path.
     */
    private static void keepLz4Classes()
    {
        Lz4Codecs.name(null, null, null, null);
        Lz4Hashes.name(null, null, null, null);
    }

    /** Returns as many bytes as the body has if they do not become fewer. */
    private static byte[] deflate(final byte[] body, final int level)
    {
        final Deflater deflater = new Deflater(level);
        try
        {
            deflater.setInput(body);
            deflater.finish();
            final byte[] compressed = new byte[body.length];
            return Arrays.copyOf(compressed, deflater.deflate(compressed));
        }
        finally
        {
            deflater.end();
        }
    }

    private static byte[] restoreStream(final byte[] compressed, final CompressionType type, final int maxLength)
        throws IOException
    {
        long length;
        try (InputStream stream = open(new ByteArrayInputStream(compressed), type))
        {
            final byte[] start = stream.readNBytes(Math.min(maxLength, MAX_UNMEASURED_LENGTH) + 1);
            if (start.length <= Math.min(maxLength, MAX_UNMEASURED_LENGTH))
            {
                return start;
            }
            length = start.length;
            for (int count = 0; count >= 0 && length <= maxLength; count = stream.read(start))
            {
                length += count;
            }
        }
        if (length > maxLength)
        {
            return null;
        }
        try (InputStream stream = open(new ByteArrayInputStream(compressed), type))
        {
            final byte[] body = new byte[(int)length];
            return length == stream.readNBytes(body, 0, body.length) ? body : null;
        }
    }

    private static InputStream open(final InputStream compressed, final CompressionType type) throws IOException
    {
        // The casts keep the verifier from loading a library that may be missing.
        return switch (type)
        {
            case LZ4 -> InputStream.class.cast(new LZ4FrameInputStream(
                compressed, lz4().safeDecompressor(), XXHashFactory.safeInstance().hash32()));
            case ZSTD -> InputStream.class.cast(new ZstdInputStreamNoFinalizer(compressed));
            case ZLIB -> new InflaterInputStream(compressed);
        };
    }

    private static int inflate(final byte[] compressed, final byte[] body) throws DataFormatException
    {
        final Inflater inflater = new Inflater();
        try
        {
            inflater.setInput(compressed);
            final int length = inflater.inflate(body);
            return inflater.finished() ? length : -1;
        }
        finally
        {
            inflater.end();
        }
    }
}
