package io.perigee.broker;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordFormat;
import org.agrona.concurrent.UnsafeBuffer;

/** A record type of the next version, added as a real one is. */
public final class InventedRecord
{
    public static final int TYPE = 200;
    public static final RecordFormat FORMAT = RecordFormat.CURRENT.next(TYPE);

    private InventedRecord()
    {
    }

    /** Append one as the sequencer would, between two of its steps. Returns the result of the writer. */
    public static long append(final Broker broker, final BrokerContext ctx)
    {
        final RecordWriter writer = broker.writer();
        final long result = writer.appendMetadata(TYPE, 0, new UnsafeBuffer(new byte[Long.BYTES]), Long.BYTES);
        ctx.positions().append().set(writer.appendPosition());

        return result;
    }
}
