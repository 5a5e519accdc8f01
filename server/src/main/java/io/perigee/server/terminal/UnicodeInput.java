package io.perigee.server.terminal;

import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * A stream of text as UTF-8, without byte order marks. The source is UTF-8, or has the encoding that its mark names. A
 * read returns what has arrived, so that a pipe is not held up. The text before the first invalid byte or NUL can be
 * read; the next read throws a {@link CharConversionException} that names the line.
 */
public final class UnicodeInput extends InputStream
{
    private static final int CHUNK_LENGTH = 64 * 1024;
    /** No text has a NUL, so the decoder also uses it for invalid bytes. */
    private static final char INVALID = 0;

    private final InputStream in;
    private final char[] chars = new char[CHUNK_LENGTH];
    private ByteBuffer pending = ByteBuffer.allocate(0);
    private Charset charset;
    private Reader reader;
    private char last = '\n';
    private long line = 1;

    public UnicodeInput(final InputStream in)
    {
        this.in = in;
    }

    /** The encoding of the source, after the first read. */
    public Charset charset()
    {
        return charset;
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
        if (null == reader)
        {
            open();
        }
        while (!pending.hasRemaining())
        {
            if (!convert())
            {
                return -1;
            }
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

    /** The library waits for more than four bytes, which would hold up a short line. So it gets only the first ones. */
    private void open() throws IOException
    {
        final byte[] head = new byte[CHUNK_LENGTH];
        int length = 0;
        int count = 0;
        while (count >= 0 && length < ByteOrderMark.UTF_32LE.length() &&
            IntStream.range(0, length).noneMatch((i) -> '\n' == head[i]))
        {
            count = in.read(head, length, head.length - length);
            length += Math.max(0, count);
        }

        final BOMInputStream start = BOMInputStream.builder().setInputStream(new ByteArrayInputStream(head, 0, length))
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE,
            ByteOrderMark.UTF_32LE, ByteOrderMark.UTF_32BE).get();
        charset = start.hasBOM() ? Charset.forName(start.getBOMCharsetName()) : StandardCharsets.UTF_8;
        reader = new InputStreamReader(count < 0 ? start : new SequenceInputStream(start, in),
            charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(String.valueOf(INVALID)));
    }

    /** Returns false at the end. */
    private boolean convert() throws IOException
    {
        if (INVALID == last)
        {
            throw new CharConversionException(
                "line " + line + " is not " + charset + ": it has another encoding or binary data; save it as UTF-8");
        }

        final int count = reader.read(chars);
        int length = 0;
        for (int i = 0; i < count && INVALID != last; i++)
        {
            // Files that were joined have further marks, each at the start of a line.
            final boolean isMark = ByteOrderMark.UTF_BOM == chars[i] && ('\n' == last || '\r' == last);
            last = chars[i];
            line += '\n' == last ? 1 : 0;
            if (!isMark && INVALID != last)
            {
                chars[length++] = last;
            }
        }
        pending = StandardCharsets.UTF_8.encode(CharBuffer.wrap(chars, 0, length));
        return count >= 0;
    }
}
