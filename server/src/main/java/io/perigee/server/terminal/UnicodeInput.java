package io.perigee.server.terminal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Converts a stream in UTF-16 or UTF-32 to UTF-8, its byte order mark included, and passes on any other as it is. A
 * read returns what has arrived, so that a pipe is not held up.
 */
public final class UnicodeInput extends InputStream
{
    private static final int CHUNK_LENGTH = 64 * 1024;
    private static final int MARK_LENGTH = 4;
    /** In hexadecimal: a printable character of ASCII, a tab, or the end of a line. */
    private static final String ASCII = "([2-7].|0[9ad])";

    private final InputStream in;
    private ByteBuffer pending;
    private Charset charset;
    private Reader reader;
    private CharBuffer chars;

    public UnicodeInput(final InputStream in)
    {
        this.in = in;
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        if (null == pending)
        {
            start();
        }
        if (!pending.hasRemaining() && (null == reader || !convert()))
        {
            return null == reader ? in.read(bytes, offset, length) : -1;
        }
        final int count = Math.min(length, pending.remaining());
        pending.get(bytes, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException
    {
        in.close();
    }

    private void start() throws IOException
    {
        final byte[] head = new byte[CHUNK_LENGTH];
        int length = 0;
        int count;
        do
        {
            count = in.read(head, length, head.length - length);
            length += Math.max(0, count);
        }
        while (count > 0 && length < MARK_LENGTH && head[0] <= 0 && head[0] >= (byte)0xFE);

        charset = charset(HexFormat.of().formatHex(head, 0, Math.min(length, MARK_LENGTH)));
        pending = ByteBuffer.wrap(head, 0, null == charset ? length : 0);
        if (null != charset)
        {
            chars = CharBuffer.allocate(CHUNK_LENGTH);
            reader = new InputStreamReader(
                new SequenceInputStream(new ByteArrayInputStream(head, 0, length), in), charset.newDecoder());
        }
    }

    /** Null for UTF-8, and for what is no text. */
    private static Charset charset(final String head)
    {
        if ("fffe0000".equals(head) || "0000feff".equals(head))
        {
            return Charset.forName(head.startsWith("ff") ? "UTF-32LE" : "UTF-32BE");
        }
        return head.matches("fffe.*|(" + ASCII + "00){2}") ? StandardCharsets.UTF_16LE :
            head.matches("feff.*|(00" + ASCII + "){2}") ? StandardCharsets.UTF_16BE : null;
    }

    private boolean convert() throws IOException
    {
        try
        {
            final boolean hasMore = reader.read(chars.clear()) > 0;
            pending = StandardCharsets.UTF_8.encode(chars.flip());
            return hasMore;
        }
        catch (final CharacterCodingException ex)
        {
            throw new IOException("it starts as " + charset + ", but has bytes that are not; save it as UTF-8", ex);
        }
    }
}
