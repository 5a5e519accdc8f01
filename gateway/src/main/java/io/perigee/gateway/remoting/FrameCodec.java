package io.perigee.gateway.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;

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

    /** The map of a send or a pull need not grow. */
    static final int FIELDS_CAPACITY = 32;

    /** Holds the longest properties of a message, even if JSON escapes each character. */
    private static final int MAX_HEADER_LENGTH = 256 * 1024;
    private static final int MAX_FIELDS = 128;
    /** All names and many values of a send are one of these. */
    private static final String[] CHARACTERS =
        IntStream.rangeClosed(0, Byte.MAX_VALUE).mapToObj((c) -> Character.toString(c).intern()).toArray(String[]::new);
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
            final Command command =
                JSON == format ? Json.parse(header, JsonHeader::read) : readBinary(ByteBuffer.wrap(header));
            require(command.fields().size() <= MAX_FIELDS, "a header has more than " + MAX_FIELDS + " fields");
            command.lengthBytes = (int)length;
            return command.body(readBytes(in, (int)length - PREFIX_LENGTH - headerLength));
        }
        catch (final Refusal | IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException ex)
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
            out.writeBytes(JsonHeader.write(command));
        }
        out.setByte(start + Integer.BYTES, command.isBinary ? BINARY : JSON);
        out.setMedium(start + Integer.BYTES + 1, out.writerIndex() - start - PREFIX_LENGTH);
        setLength(out.writeBytes(command.body()), start);
    }

    /** A known name, or OTHER. */
    static String language(final String name)
    {
        return language(null == name ? -1 : LANGUAGES.indexOf(name));
    }

    private static Command readBinary(final ByteBuffer header)
    {
        final int code = header.getShort();
        final int language = header.get();
        final int version = header.getShort();
        final int opaque = header.getInt();
        final int flags = header.getInt();
        final String remark = readText(header, header.getInt());
        final Command command = new Command(code, remark.isEmpty() ? null : remark, new HashMap<>(FIELDS_CAPACITY));
        command.language = language(language);
        command.version = version;
        command.opaque = opaque;
        command.flags = flags;
        command.isBinary = true;

        final int fieldsLength = header.getInt();
        final ByteBuffer fields = header.slice(header.position(), fieldsLength);
        while (fields.hasRemaining())
        {
            command.with(readText(fields, fields.getShort()), readText(fields, fields.getInt()));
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
            final byte[] bytes = name.getBytes(UTF_8);
            out.writeShort(bytes.length).writeBytes(bytes);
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

    private static String readText(final ByteBuffer in, final int length)
    {
        final int start = in.arrayOffset() + in.position();
        final byte[] bytes = in.position(in.position() + length).array();
        return 1 == length && bytes[start] >= 0 ? CHARACTERS[bytes[start]] : new String(bytes, start, length, UTF_8);
    }

    private static void writeText(final ByteBuf out, final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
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
