package io.perigee.broker.history;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RecordsDecoder;
import org.agrona.DirectBuffer;

import java.util.zip.CRC32C;

/** Shows whether a delivered message was stored in a batch record: it then has the CRC of that record, not its own. */
public final class DeliveredRecords
{
    private DeliveredRecords()
    {
    }

    public static boolean isFromBatchRecord(final DirectBuffer buffer, final int record)
    {
        final byte[] covered = new byte[RecordLayout.contentLength(buffer, record) - RecordLayout.CRC_BEGIN_OFFSET];
        buffer.getBytes(record + RecordLayout.CRC_BEGIN_OFFSET, covered);
        final CRC32C crc32c = new CRC32C();
        crc32c.update(covered);

        return RecordLayout.crc(buffer, record) !=
            RecordLayout.crcAt(crc32c.getValue(), RecordLayout.deliveredPosition(buffer, record));
    }

    /** Messages in a record or an excerpt. */
    public static int messageCount(final DirectBuffer buffer, final int record)
    {
        if (!RecordType.isBatch(RecordLayout.type(buffer, record)))
        {
            return 1;
        }

        final int end = record + RecordLayout.length(buffer, record);
        int count = 0;
        for (int entry = RecordLayout.bodyOffset(buffer, record); entry < end; count++)
        {
            entry += BatchLayout.entryLength(buffer, entry);
        }
        return count;
    }

    /** {@link #isFromBatchRecord} for the first message of a valid frame of any kind; false without one. */
    public static boolean startsWithBatchRecord(final DirectBuffer buffer, final int frame)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, frame);
        if (RecordsDecoder.TEMPLATE_ID != header.templateId())
        {
            return false;
        }
        final RecordsDecoder records = new RecordsDecoder().wrapAndApplyHeader(buffer, frame, header);

        return records.recordCount() > 0 &&
            isFromBatchRecord(buffer, records.limit() + RecordsDecoder.recordsHeaderLength());
    }
}
