package io.perigee.gateway.message;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.FrameCodec;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;

import java.util.Map;

/**
 * Translates between RocketMQ's compression flags and Perigee's mark. Compressed bytes pass unchanged if the client
 * can read them. An instance serves one client.
 */
public final class Compression
{
    private static final int COMPRESSED = 1;
    private static final int TYPE_MASK = 0x700;
    private static final int LZ4 = 0x100;
    private static final int ZSTD = 0x200;
    private static final int ZLIB = 0x300;
    private static final int MAX_RESTORED_LENGTH = FrameCodec.MAX_FRAME_LENGTH / 2;
    private static final int VERSION_4_9_4 = 401;

    private final boolean readsOnlyZlib;
    private final boolean prefersRestored;
    private boolean hasFailed;
    private boolean lacksLibrary;

    /**
     * A body for a client of RocketMQ.
     *
     * @param sysFlag with the compression flags.
     * @param bytes   of the body.
     */
    public record Body(int sysFlag, byte[] bytes)
    {
    }

    private Compression(final boolean readsOnlyZlib, final boolean mayBeProxy)
    {
        this.readsOnlyZlib = readsOnlyZlib;
        this.prefersRestored = readsOnlyZlib || mayBeProxy;
    }

    public static Compression of(final String language, final int version)
    {
        return new Compression(readsOnlyZlib(language, version), false);
    }

    /** Apache's proxy pops, and does not pass the algorithm on to its gRPC clients. */
    public static Compression of(final Command request)
    {
        return new Compression(
            readsOnlyZlib(request.language(), request.version()), RequestCode.POP_MESSAGE == request.code());
    }

    /** Whether a body could not be restored. The attempt can take as long as for the longest body. */
    public boolean hasFailed()
    {
        return hasFailed;
    }

    /** Whether the client cannot read a body because the gateway has no library for ZSTD. */
    public boolean lacksLibrary()
    {
        return lacksLibrary;
    }

    /**
     * Convert a stored body, and remove its mark from the properties. A body that cannot be converted keeps its mark.
     */
    public Body outwards(final Map<String, String> properties, final byte[] stored)
    {
        final String mark = properties.get(MessageConst.PROPERTY_COMPRESSED);
        final Body body = null == mark ? null : convert(mark, stored);
        if (null == body)
        {
            return new Body(0, stored);
        }
        properties.remove(MessageConst.PROPERTY_COMPRESSED);
        return body;
    }

    /**
     * Add the mark for the flags of a send to its properties.
     */
    static void inwards(final Map<String, String> properties, final int sysFlag)
    {
        if (0 != (sysFlag & COMPRESSED))
        {
            final CompressionType type = switch (sysFlag & TYPE_MASK)
            {
                case 0, ZLIB -> CompressionType.ZLIB;
                case LZ4 -> CompressionType.LZ4;
                case ZSTD -> CompressionType.ZSTD;
                default -> throw new Refusal(ResultCode.MESSAGE_ILLEGAL, "Compress with ZLIB, LZ4 or ZSTD");
            };
            properties.put(MessageConst.PROPERTY_COMPRESSED, BodyCompression.streamMark(type));
        }
    }

    private Body convert(final String mark, final byte[] stored)
    {
        if (mark.startsWith(CompressionType.ZLIB.name()))
        {
            return new Body(COMPRESSED | ZLIB, stored);
        }
        final int type = mark.startsWith(CompressionType.ZSTD.name()) ? ZSTD :
            mark.equals(BodyCompression.streamMark(CompressionType.LZ4)) ? LZ4 : 0;
        if (0 == type || prefersRestored)
        {
            final byte[] restored = BodyCompression.restore(stored, mark, MAX_RESTORED_LENGTH);
            if (null != restored)
            {
                return new Body(0, restored);
            }
            hasFailed = true;
            lacksLibrary |= readsOnlyZlib &&
                BodyCompression.libraryHint(CompressionType.ZSTD).equals(BodyCompression.explainFailure(mark));
        }
        return 0 == type || readsOnlyZlib ? null : new Body(COMPRESSED | type, stored);
    }

    /** Such a client takes every compressed body for zlib, and skips it if it is not. */
    private static boolean readsOnlyZlib(final String language, final int version)
    {
        return !"JAVA".equals(language) || version < VERSION_4_9_4;
    }
}
