package io.perigee.broker.simulation;

import io.perigee.broker.InventedRecord;
import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.LogBytesDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.SnapshotPartDecoder;
import io.perigee.sim.FrameTap;
import org.agrona.DirectBuffer;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Gives replicas this version or the next one, with the {@link InventedRecord}, and watches what one of them gets. */
final class MixedVersions implements Consumer<BrokerContext>, FrameTap
{
    static final int NEXT = InventedRecord.FORMAT.version();

    private final Set<String> upgraded = new HashSet<>();
    private SimulatedReplica watched;
    private long fedBytes;

    /** Restart a replica in the next version. */
    void upgrade(final SimulatedReplica replica)
    {
        upgraded.add(replica.address());
        replica.close();
    }

    void downgrade(final SimulatedReplica replica)
    {
        upgraded.remove(replica.address());
        replica.close();
    }

    /** Count the bytes of logs and snapshots that a replica gets from now on. */
    void watch(final SimulatedReplica replica)
    {
        watched = replica;
    }

    void assertNotFed()
    {
        assertEquals(0, fedBytes, "bytes for a replica that is too old");
    }

    static long append(final SimulatedReplica replica)
    {
        return InventedRecord.append(replica.broker(), replica.context());
    }

    static int version(final SimulatedReplica replica)
    {
        return replica.context().versions().committed();
    }

    @Override
    public void accept(final BrokerContext ctx)
    {
        ctx.journal().set(JournalContext.RECORD_FORMAT,
            upgraded.contains(ctx.transport().address().host()) ? InventedRecord.FORMAT : RecordFormat.CURRENT);
    }

    @Override
    public void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(buffer, offset, length);
        if (null != watched && watched.actor().id() == receiverId)
        {
            fedBytes += switch (templateId)
            {
                case SnapshotPartDecoder.TEMPLATE_ID -> length;
                case LogBytesDecoder.TEMPLATE_ID ->
                    new LogBytesDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()).bytesLength();
                default -> 0;
            };
        }
    }
}
