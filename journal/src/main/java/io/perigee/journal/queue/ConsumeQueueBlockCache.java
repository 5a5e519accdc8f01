package io.perigee.journal.queue;

import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Verified copies of the blocks that one owner has read last from the files of queues. Readers that take turns would
 * otherwise read and decode their block again in each turn. A copy counts only while its block has the same check, so
 * a block that has grown or was rebuilt is reread.
 */
final class ConsumeQueueBlockCache
{
    private static final class Copy
    {
        private final UnsafeBuffer buffer;
        private ConsumeQueueFile file;
        private long block;
        private long check;
        private int entries;

        Copy(final ByteBuffer memory)
        {
            buffer = new UnsafeBuffer(memory);
        }
    }

    private final ConsumeQueueBlockLoader loader = new ConsumeQueueBlockLoader();
    private final Copy[] copies;
    private Copy last;

    /** @param count of the copies, a power of two. */
    ConsumeQueueBlockCache(final int count)
    {
        final ByteBuffer memory = ByteBuffer.allocateDirect(count * ConsumeQueuePage.LENGTH);
        copies = new Copy[count];
        for (int i = 0; i < count; i++)
        {
            copies[i] = new Copy(memory.slice(i * ConsumeQueuePage.LENGTH, ConsumeQueuePage.LENGTH));
        }
    }

    /** As {@link ConsumeQueueFile#read}. The entries are in the {@link #buffer()} afterwards. */
    int read(final ConsumeQueueFile file, final long block)
    {
        final Copy copy = copies[(Hashing.hash(file.seed()) + (int)block) & (copies.length - 1)];
        final long check = file.checkOf(block);
        if (file != copy.file || block != copy.block || check != copy.check || 0 == copy.entries)
        {
            copy.entries = file.read(block, copy.buffer.byteBuffer(), loader);
            copy.file = file;
            copy.block = block;
            copy.check = check;
        }
        last = copy;

        return copy.entries;
    }

    UnsafeBuffer buffer()
    {
        return last.buffer;
    }
}
