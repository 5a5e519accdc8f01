package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The progress messages and inputs that the broker has added to a snapshot; {@link Manifest} describes them. */
final class SnapshotTail
{
    private final Map<String, TagFilter> tags = new HashMap<>();
    private final RecordView view = new RecordView();
    private final ServiceSetup setup;
    private final UnsafeBuffer records;
    private final boolean decompresses;
    private int offset;

    SnapshotTail(final ServiceSetup setup, final SnapshotReader snapshot, final boolean decompresses)
    {
        this.setup = setup;
        this.decompresses = decompresses;
        records = new UnsafeBuffer(snapshot.bytes());
        offset = snapshot.manifest().stateLength();
        setup.inputs().topics().forEach((topic) -> tags.put(topic.name(), new TagFilter(topic.tags())));
        tags.put(setup.names().ticks(), new TagFilter(List.of()));
    }

    boolean hasNext()
    {
        return offset < records.capacity();
    }

    RecordView next()
    {
        final int length = RecordView.check(records, offset, records.capacity() - offset);
        if (length <= 0)
        {
            throw setup.failure(ErrorCode.PROGRESS_INVALID, "at byte " + offset + " of its snapshot", null);
        }
        view.wrap(records, offset);
        offset += length;

        return view;
    }

    /** An input as its subscriber would deliver it; null if it only has the hash of a selected tag. */
    RecordView select(final RecordView input, final String topic)
    {
        if (!tags.get(topic).accepts(input))
        {
            return null;
        }

        return decompresses ? CompressedRecords.restoreOrKeep(input, setup.guard(), true) : input;
    }
}
