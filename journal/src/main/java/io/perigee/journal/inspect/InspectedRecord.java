package io.perigee.journal.inspect;

import io.perigee.journal.log.LogScanner;
import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * What stands at a position of a log: a record, a message of a batch record, or bytes that are neither.
 */
public final class InspectedRecord
{
    /** Bytes to show if there is no record. */
    private static final int SAMPLE_LENGTH = 256;

    private final long position;
    private final String file;
    private final RecordDefect defect;
    private final long enclosingPosition;
    private final UnsafeBuffer bytes;
    private final UnsafeBuffer record;

    private InspectedRecord(
        final long position,
        final String file,
        final RecordDefect defect,
        final long enclosingPosition,
        final UnsafeBuffer bytes,
        final UnsafeBuffer record)
    {
        this.position = position;
        this.file = file;
        this.defect = defect;
        this.enclosingPosition = enclosingPosition;
        this.bytes = bytes;
        this.record = record;
    }

    static InspectedRecord read(final LogFiles files, final LogScanner scan, final long position)
    {
        if (position < files.firstPosition() || position >= files.endPosition())
        {
            throw new OutsideLogException(position, files.firstPosition(), files.endPosition());
        }
        final long start = files.segmentOf(position);
        if (start < 0)
        {
            throw new JournalException(JournalException.Kind.INVALID, "the segment that holds position " + position +
                " is missing although later segments exist: restore it from a backup");
        }

        final RecordDefect defect = scan.verify(position);
        final int length = RecordDefect.NONE == defect ? scan.length() : SAMPLE_LENGTH;
        final ByteBuffer content = ByteBuffer.allocate((int)Math.min(length, start + files.segmentLength() - position));
        final boolean isInWindow = RecordDefect.NONE == defect && scan.isInWindow();
        final int lengthRead = (isInWindow ? files.window() : files.file(start)).read(position - start, content);
        final long enclosing = RecordDefect.NONE == defect ? position : findEnclosing(files, scan, start, position);
        final String file =
            isInWindow ? DirectoryLayout.WINDOW_FILE : DirectoryLayout.COMMIT_LOG + "/" + PositionName.of(start);
        final UnsafeBuffer bytes = new UnsafeBuffer(content, 0, lengthRead);
        final InspectedRecord found = new InspectedRecord(position, file, defect, enclosing, bytes, bytes);
        return enclosing < 0 || enclosing == position ? found : read(files, scan, enclosing).messages().stream()
            .filter((message) -> position == message.position).findFirst().orElse(found);
    }

    /** The messages of a valid batch record; otherwise none. */
    public List<InspectedRecord> messages()
    {
        final List<InspectedRecord> messages = new ArrayList<>();
        if (isValid() && RecordType.isBatch(RecordLayout.type(record, 0)))
        {
            final MessageCursor message = new MessageCursor().wrap(record, 0, position);
            while (message.next())
            {
                final UnsafeBuffer expanded = new UnsafeBuffer(new byte[message.length()]);
                message.view().buffer().getBytes(0, expanded.byteArray());
                messages.add(new InspectedRecord(message.position(), file, defect, position,
                    new UnsafeBuffer(record, message.distance(), message.storedLength()), expanded));
            }
        }
        return messages;
    }

    /** Where in the log this stands. */
    public long position()
    {
        return position;
    }

    /**
     * Which file holds it.
     *
     * @return path within the data directory.
     */
    public String file()
    {
        return file;
    }

    /**
     * Whether a record stands here that is valid by itself, or a message of such a batch record.
     *
     * @return true if it is.
     */
    public boolean isValid()
    {
        return RecordDefect.NONE == defect;
    }

    /**
     * What is wrong with the record.
     *
     * @return words that follow "the record".
     */
    public String reason()
    {
        return defect.toString();
    }

    /**
     * Start of the valid record that contains this position.
     *
     * @return absolute log position in bytes: this one if a record starts here, -1 without such a record.
     */
    public long enclosingPosition()
    {
        return enclosingPosition;
    }

    /**
     * The bytes: the whole record or entry if it is valid, otherwise some that stand here.
     *
     * @return the bytes; the capacity is their number.
     */
    public DirectBuffer bytes()
    {
        return bytes;
    }

    /** A valid record from index 0, as {@link RecordLayout} defines it. An entry is expanded. */
    public DirectBuffer record()
    {
        return record;
    }

    /**
     * Durable position at the time when the record was written.
     *
     * @return absolute log position in bytes, or {@link DurableMark#NONE}.
     */
    public long durableMark()
    {
        return position == enclosingPosition ? DurableMark.decode(
            bytes.getLong(RecordLayout.DURABLE_MARK_OFFSET, LITTLE_ENDIAN),
            RecordLayout.crc(bytes, 0)) : DurableMark.NONE;
    }

    /** From the start of the segment: records can be found forwards only. */
    private static long findEnclosing(
        final LogFiles files, final LogScanner scan, final long start, final long position)
    {
        long candidate = start;
        while (candidate >= 0 && candidate < position)
        {
            if (RecordDefect.NONE == scan.verify(candidate))
            {
                final long end = candidate + scan.length();
                if (end > position)
                {
                    return candidate;
                }
                candidate = end;
            }
            else
            {
                candidate = scan.search(candidate + RecordLayout.ALIGNMENT, files.endPosition());
            }
        }
        return -1;
    }
}
