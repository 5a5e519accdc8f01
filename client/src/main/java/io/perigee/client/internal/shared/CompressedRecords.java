package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Restores compressed bodies for the readers of the low-latency API. Allocates only for such a body. */
public final class CompressedRecords
{
    private static final byte[] MARK = MessageConst.PROPERTY_COMPRESSED.getBytes(StandardCharsets.UTF_8);
    private static final int MIN_PROPERTY_LENGTH = 2 * Short.BYTES + MARK.length;
    private static final int UNUSED_BYTES_MASK = RecordLayout.ALIGNMENT - 1;

    private CompressedRecords()
    {
    }

    public static boolean isCompressed(final RecordView record)
    {
        return record.propertiesLength() >= MIN_PROPERTY_LENGTH && PropertiesCodec.NOT_FOUND != findMark(record);
    }

    /**
     * The record itself, or a copy with the original body and without the mark of its compression.
     *
     * @throws PerigeeException if the body cannot be restored.
     */
    public static RecordView restore(final RecordView record)
    {
        try
        {
            return isCompressed(record) ? restoreCopy(record) : record;
        }
        catch (final OutOfMemoryError ex)
        {
            throw new PerigeeException(ErrorCode.MESSAGE_UNDECODABLE, "the heap has no room to decompress offset " +
                record.queueOffset() + " of queue " + record.queueId(), ex);
        }
    }

    /**
     * As {@link #restore}, for a reader that cannot wait at one message: a body that does not fit its mark stays as it
     * is, with the mark, and is logged once.
     *
     * @param mayWait whether to throw if the library or the heap is lacking, because another process may have them.
     */
    public static RecordView restoreOrKeep(final RecordView record, final CallGuard guard, final boolean mayWait)
    {
        try
        {
            return restore(record);
        }
        catch (final PerigeeException ex)
        {
            if (mayWait && (ex.getCause() instanceof OutOfMemoryError ||
                BodyCompression.lacksLibrary(record.property(MessageConst.PROPERTY_COMPRESSED))))
            {
                throw ex;
            }
            if (guard.reporter().isNew(ex.code(), ""))
            {
                guard.reporter().warn(ex.getMessage() + ". It is passed on as it is stored, like further ones. (" +
                    ex.code().label() + ")");
            }
            return record;
        }
    }

    private static RecordView restoreCopy(final RecordView record)
    {
        final DirectBuffer source = record.buffer();
        final int markOffset = findMark(record);
        final int markLength = PropertiesCodec.valueLength(source, markOffset);
        final byte[] body = restoreBody(record, source.getStringWithoutLengthUtf8(markOffset, markLength));

        final int propertyLength = MIN_PROPERTY_LENGTH + markLength;
        final int propertyEnd = markOffset + markLength;
        final int lengthBefore = propertyEnd - propertyLength - record.offset();
        final int lengthAfter = record.bodyOffset() - propertyEnd;
        final int contentLength = lengthBefore + lengthAfter + body.length;
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[BitUtil.align(contentLength, RecordLayout.ALIGNMENT)]);
        copy.putBytes(0, source, record.offset(), lengthBefore);
        copy.putBytes(lengthBefore, source, propertyEnd, lengthAfter);
        copy.putBytes(lengthBefore + lengthAfter, body);

        final int flags = copy.getByte(RecordLayout.FLAGS_OFFSET) & ~UNUSED_BYTES_MASK;
        copy.putInt(RecordLayout.LENGTH_OFFSET, copy.capacity(), LITTLE_ENDIAN);
        copy.putByte(RecordLayout.FLAGS_OFFSET, (byte)(flags | copy.capacity() - contentLength));
        copy.putShort(
            RecordLayout.PROPERTIES_LENGTH_OFFSET, (short)(record.propertiesLength() - propertyLength), LITTLE_ENDIAN);
        return new RecordView().wrap(copy, 0);
    }

    private static byte[] restoreBody(final RecordView record, final String mark)
    {
        final byte[] stored = new byte[record.bodyLength()];
        record.buffer().getBytes(record.bodyOffset(), stored);
        final byte[] body = BodyCompression.restore(stored, mark);
        if (null == body)
        {
            throw new PerigeeException(ErrorCode.MESSAGE_UNDECODABLE, "offset " + record.queueOffset() + " of queue " +
                record.queueId() + " cannot be decompressed (" + BodyCompression.explainFailure(mark) + ")");
        }
        return body;
    }

    private static int findMark(final RecordView record)
    {
        return PropertiesCodec.find(
            record.buffer(), record.propertiesOffset(), record.propertiesLength() - record.originLength(), MARK);
    }
}
