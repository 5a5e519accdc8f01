package io.perigee.client.internal.lowlatency.service;

import org.agrona.concurrent.UnsafeBuffer;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** The bytes of a snapshot, in pages, so that it takes little more of the heap than its length. */
final class SavedState extends OutputStream
{
    static final int MAX_LENGTH = 1024 * 1024 * 1024;

    private static final int PAGE_LENGTH = 64 * 1024;

    private final List<byte[]> pages = new ArrayList<>();
    private final int maxLength;
    private int length;
    private boolean isExceeded;

    /** @param heapBytes the most that the process may use. */
    SavedState(final long heapBytes)
    {
        maxLength = (int)Math.min(MAX_LENGTH, heapBytes / 2);
    }

    @Override
    public void write(final int value)
    {
        checkRoom(1);
        openPage()[length++ % PAGE_LENGTH] = (byte)value;
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int count)
    {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        checkRoom(count);
        int done = 0;
        while (done < count)
        {
            final int part = Math.min(count - done, PAGE_LENGTH - length % PAGE_LENGTH);
            System.arraycopy(bytes, offset + done, openPage(), length % PAGE_LENGTH, part);
            length += part;
            done += part;
        }
    }

    /**
     * Throws if the bytes do not fit, or earlier ones did not. The exception is unchecked, because a PrintStream would
     * hide an IOException and let its writer go on.
     */
    void checkRoom(final int count)
    {
        isExceeded |= count > maxLength - length;
        if (isExceeded)
        {
            throw new IllegalStateException("a snapshot may take " + maxLength + " bytes" +
                (MAX_LENGTH == maxLength ? ": " : ", half of the heap: raise -Xmx, or ") + "save less state");
        }
    }

    int length()
    {
        return length;
    }

    /** The bytes from an offset to the end of their page. */
    UnsafeBuffer from(final int offset)
    {
        final int start = offset % PAGE_LENGTH;
        return new UnsafeBuffer(pages.get(offset / PAGE_LENGTH), start, Math.min(PAGE_LENGTH - start, length - offset));
    }

    SavedState copy()
    {
        final SavedState copy = new SavedState(2L * maxLength);
        pages.forEach((page) -> copy.pages.add(page.clone()));
        copy.length = length;

        return copy;
    }

    int crc()
    {
        final CRC32C sum = new CRC32C();
        for (int i = 0; i < pages.size(); i++)
        {
            sum.update(pages.get(i), 0, Math.min(PAGE_LENGTH, length - i * PAGE_LENGTH));
        }
        return (int)sum.getValue();
    }

    /** Free the memory. Nothing may be read or written afterwards. */
    void discard()
    {
        pages.clear();
    }

    private byte[] openPage()
    {
        if (length / PAGE_LENGTH == pages.size())
        {
            pages.add(new byte[PAGE_LENGTH]);
        }
        return pages.get(length / PAGE_LENGTH);
    }
}
