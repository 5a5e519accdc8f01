package io.perigee.gateway.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;

import java.util.HashMap;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The frames of the remoting protocol. Numbers are big-endian, texts UTF-8.
 * <pre>
 * frame          i32 length of the rest, u8 format (0 JSON, 1 binary), u24 length of the header, header, body
 * JSON header    code, language, version, opaque, flag, remark, extFields
 * binary header  i16 code, u8 language, i16 version, i32 opaque, i32 flag, remark (i32 length), fields (i32 length)
 * field          name (i16 length), value (i32 length)
 * </pre>
 */
public final class FrameCodec
{
    public static final int MAX_FRAME_LENGTH = 16 * 1024 * 1024;

    /** Holds the longest properties of a message, even if JSON escapes each character. */
    private static final int MAX_HEADER_LENGTH = 256 * 1024;
    private static final int MAX_FIELDS = 128;
    private static final int PREFIX_LENGTH = 8;
    private static final int JSON = 0;
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final int BINARY = 1;
    private static final List<String> LANGUAGES = List.of("JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY",
        "OTHER", "HTTP", "GO", "PHP", "OMS", "RUST", "NODE_JS");

    private FrameCodec()
    {
    }

    /**
     * Read the next frame. Safe for arbitrary input.
     *
     * @return null, with nothing read, if the frame is not complete yet.
     * @throws CorruptedFrameException if the bytes are no frame.
     */
    public static Command decode(final ByteBuf in)
    {
        if (in.readableBytes() < PREFIX_LENGTH)
        {
            return null;
        }

        final int start = in.readerIndex();
        final long length = Integer.BYTES + in.getUnsignedInt(start);
        final int format = in.getUnsignedByte(start + Integer.BYTES);
        final int headerLength = in.getUnsignedMedium(start + Integer.BYTES + 1);
        require(length <= MAX_FRAME_LENGTH, oversizeReason(in.getByte(start)));
        require(format <= BINARY, "a header has an unknown format");
        require(headerLength <= MAX_HEADER_LENGTH, "a header is longer than 256 KiB");
        require(PREFIX_LENGTH + headerLength <= length, "a header is longer than its frame");
        if (in.readableBytes() < length)
        {
            return null;
        }

        try
        {
            final byte[] header = readBytes(in.skipBytes(PREFIX_LENGTH), headerLength);
            final Command command = JSON == format ? readJson(header) : readBinary(Unpooled.wrappedBuffer(header));
            require(command.fields().size() <= MAX_FIELDS, "a header has more than " + MAX_FIELDS + " fields");
            command.lengthBytes = (int)length;
            return command.body(readBytes(in, (int)length - PREFIX_LENGTH - headerLength));
        }
        catch (final Refusal | IndexOutOfBoundsException | IllegalArgumentException ex)
        {
            throw new CorruptedFrameException("a header is malformed", ex);
        }
    }

    public static void encode(final Command command, final ByteBuf out)
    {
        final int start = out.writerIndex();
        out.writeZero(PREFIX_LENGTH);
        if (command.isBinary)
        {
            writeBinary(command, out);
        }
        else
        {
            writeJson(command, out);
        }
        out.setByte(start + Integer.BYTES, command.isBinary ? BINARY : JSON);
        out.setMedium(start + Integer.BYTES + 1, out.writerIndex() - start - PREFIX_LENGTH);
        setLength(out.writeBytes(command.body()), start);
    }

    private static Command readJson(final byte[] bytes)
    {
        final JsonObject header = Json.parse(bytes);
        final Command command =
            new Command(header.intValue("code"), header.text("remark", null), header.object("extFields").flatten());
        command.language = language(LANGUAGES.indexOf(header.text("language", "")));
        command.version = header.intValue("version", 0);
        command.opaque = header.intValue("opaque", 0);
        command.flags = header.intValue("flag", 0);
        return command;
    }

    private static void writeJson(final Command command, final ByteBuf out)
    {
        final StringBuilder header = new StringBuilder(256).append("{\"code\":").append(command.code());
        Json.append(header.append(",\"extFields\":"), command.fields())
            .append(",\"flag\":").append(command.flags)
            .append(",\"language\":\"").append(command.language)
            .append("\",\"opaque\":").append(command.opaque);
        if (null != command.remark())
        {
            Json.append(header.append(",\"remark\":"), command.remark());
        }
        out.writeBytes(header.append(",\"version\":").append(command.version).append('}').toString().getBytes(UTF_8));
    }

    private static Command readBinary(final ByteBuf header)
    {
        final int code = header.readShort();
        final int language = header.readByte();
        final int version = header.readShort();
        final int opaque = header.readInt();
        final int flags = header.readInt();
        final String remark = readText(header, header.readInt());
        final Command command = new Command(code, remark.isEmpty() ? null : remark, new HashMap<>());
        command.language = language(language);
        command.version = version;
        command.opaque = opaque;
        command.flags = flags;
        command.isBinary = true;

        final ByteBuf fields = header.readSlice(header.readInt());
        while (fields.isReadable())
        {
            command.with(readText(fields, fields.readShort()), readText(fields, fields.readInt()));
        }
        return command;
    }

    private static void writeBinary(final Command command, final ByteBuf out)
    {
        out.writeShort(command.code()).writeByte(LANGUAGES.indexOf(command.language)).writeShort(command.version)
            .writeInt(command.opaque).writeInt(command.flags);
        writeText(out, null == command.remark() ? "" : command.remark());

        final int start = out.writerIndex();
        out.writeInt(0);
        command.fields().forEach((name, value) ->
        {
            out.writeShort(ByteBufUtil.utf8Bytes(name)).writeCharSequence(name, UTF_8);
            writeText(out, value);
        });
        setLength(out, start);
    }

    private static String language(final int index)
    {
        return index >= 0 && index < LANGUAGES.size() ? LANGUAGES.get(index) : "OTHER";
    }

    private static byte[] readBytes(final ByteBuf in, final int length)
    {
        final byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    private static String readText(final ByteBuf in, final int length)
    {
        return in.readSlice(length).toString(UTF_8);
    }

    private static void writeText(final ByteBuf out, final String text)
    {
        out.writeInt(ByteBufUtil.utf8Bytes(text)).writeCharSequence(text, UTF_8);
    }

    private static void setLength(final ByteBuf out, final int index)
    {
        out.setInt(index, out.writerIndex() - index - Integer.BYTES);
    }

    /** The first bytes of other protocols read as a huge length. */
    private static String oversizeReason(final byte first)
    {
        return switch (first)
        {
            case TLS_HANDSHAKE -> "it uses TLS, for which the gateway needs --credentials";
            case 'G', 'H', 'P' -> "it uses HTTP or gRPC; metrics have another port, and gRPC needs RocketMQ's proxy";
            default -> "a frame is longer than 16 MiB";
        };
    }

    private static void require(final boolean isValid, final String fault)
    {
        if (!isValid)
        {
            throw new CorruptedFrameException(fault);
        }
    }
}
