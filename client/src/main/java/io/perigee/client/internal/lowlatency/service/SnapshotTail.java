package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.ViewLender;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.watch.WatchList;
import io.perigee.protocol.watch.WatchedPattern;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The inputs and progress messages that follow the state in a snapshot; {@link Manifest} describes them. */
final class SnapshotTail
{
    private final Map<String, Predicate<RecordView>> filters = new HashMap<>();
    private final RecordView view = new RecordView();
    private final ViewLender views = new ViewLender();
    private final ServiceSetup setup;
    private final UnsafeBuffer records;
    private final boolean decompresses;
    private int offset;

    /** @param snapshot the bytes of all its chunks. */
    SnapshotTail(final ServiceSetup setup, final Manifest manifest, final byte[] snapshot, final boolean decompresses)
    {
        this.setup = setup;
        this.decompresses = decompresses;
        records = new UnsafeBuffer(snapshot);
        offset = manifest.stateLength();
        setup.inputs().topics().forEach((topic) -> filters.put(topic.name(), filterOf(topic)));
        filters.put(setup.names().ticks(), (tick) -> true);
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

    /** Pass an input on as its subscriber would. The broker has selected it by its queue and the hash of its tag. */
    void deliver(final RecordView input, final String topic, final BiConsumer<RecordView, String> handler)
    {
        if (filters.get(topic).test(input))
        {
            handler.accept(
                views.lend(decompresses ? CompressedRecords.restoreOrKeep(input, setup.guard(), true) : input), topic);
            views.expire();
        }
    }

    private static Predicate<RecordView> filterOf(final TopicFilter topic)
    {
        final TagFilter tags = new TagFilter(topic.tags());
        final WatchList<WatchedPattern> keys = new WatchList<>();
        topic.keys().forEach((pattern) -> keys.add(new WatchedPattern(pattern, 0)));

        return (input) -> tags.accepts(input) &&
            (!topic.hasKeys() || WatchList.NEVER != keys.since(input.buffer(), input.keysOffset(), input.keysLength()));
    }
}
