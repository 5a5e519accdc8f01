package io.perigee.perf.load;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.archive.status.RecordingPos;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.protocol.DataHeaderFlyweight;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Sizes;
import io.perigee.process.RunException;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.CountersReader;

import java.util.List;

/**
 * Aeron Archive through a recorded publication. A message is acknowledged when the recorded position has passed it, and
 * each subscriber follows a replay: as with Perigee, it gets only what is in the log, at its own pace. With
 * {@link LoadKey#LIVE} it reads the recorded stream itself, up to the recorded position, and the publisher
 * waits for it.
 */
final class ArchiveTarget extends LoadTarget
{
    private static final int MIN_TERM_LENGTH = 1024 * 1024;
    /** Aeron's default over IPC. */
    private static final int MAX_TERM_LENGTH = 64 * 1024 * 1024;

    private final ArchiveServer server;
    private final MediaDriver driver;
    private final Aeron controlAeron;
    private final Aeron aeron;
    private final AeronArchive archive;
    private final ExclusivePublication publication;
    private final int positionId;

    ArchiveTarget(final LoadSettings settings)
    {
        super(settings);
        server = settings.has(LoadKey.SINGLE_JVM) ? new ArchiveServer(settings) : null;
        controlAeron = RawAeron.connect(settings.get(LoadKey.AERON_DIRECTORY));
        driver = Carrier.UDP == settings.get(LoadKey.CARRIER) ? RawAeron.launchClientDriver(settings) : null;
        aeron = null == driver ? controlAeron : RawAeron.connect(driver.aeronDirectoryName());
        archive = AeronArchive.connect(new AeronArchive.Context()
            .aeron(controlAeron)
            .controlRequestChannel(ArchiveServer.CONTROL_CHANNEL)
            .controlResponseChannel(ArchiveServer.CONTROL_CHANNEL));

        archive.startRecording(
            RawAeron.receivingChannel(settings, LoadKey.PING_PORT), RawAeron.PING_STREAM_ID, SourceLocation.REMOTE);
        final int sizeBytes = Sizes.of(settings).max();
        publication = aeron.addExclusivePublication(
            new ChannelUriStringBuilder(RawAeron.channel(settings, LoadKey.PING_PORT))
                .termLength(termLength(sizeBytes, settings.get(LoadKey.WINDOW))).build(),
            RawAeron.PING_STREAM_ID);
        await(
            () -> publication.isConnected() && CountersReader.NULL_COUNTER_ID != findPosition(),
            "the Archive did not start to record");
        positionId = findPosition();
    }

    /**
     * Length of a term with room for the window: a publication takes half a term beyond the recorded position, and its
     * driver moves that limit in steps of an eighth. A message takes at most an eighth of a term.
     *
     * @param sizeBytes of a message.
     * @param window    in messages.
     * @return length in bytes.
     */
    static int termLength(final int sizeBytes, final int window)
    {
        final long frameBytes = sizeBytes + 2 * DataHeaderFlyweight.HEADER_LENGTH;
        final long length = BitUtil.findNextPositivePowerOfTwo(frameBytes * Math.max(8, 4 * window));
        return (int)Math.max(MIN_TERM_LENGTH, Math.min(MAX_TERM_LENGTH, length));
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        return new RecordedPublisher(
            publication, controlAeron.countersReader(), positionId, settings.get(LoadKey.WINDOW), ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        return settings.has(LoadKey.LIVE) ? newLiveSubscriber(handler) : newReplaySubscriber(index, handler);
    }

    private LoadSubscriber newLiveSubscriber(final LoadHandler handler)
    {
        final Subscription subscription = controlAeron.addSubscription(
            RawAeron.receivingChannel(settings, LoadKey.PING_PORT), RawAeron.PING_STREAM_ID);
        await(subscription::isConnected, "the recorded stream did not connect");
        final CountersReader counters = controlAeron.countersReader();
        return new AeronSubscriber(subscription, () -> counters.getCounterValue(positionId), handler);
    }

    private LoadSubscriber newReplaySubscriber(final int index, final LoadHandler handler)
    {
        final String channel = RawAeron.receivingChannel(settings, LoadKey.PONG_PORT);
        final int streamId = RawAeron.PONG_STREAM_ID + index;
        final Subscription subscription = aeron.addSubscription(channel, streamId);
        archive.startReplay(
            RecordingPos.getRecordingId(controlAeron.countersReader(), positionId), 0,
            AeronArchive.REPLAY_ALL_AND_FOLLOW, channel, streamId);
        await(subscription::isConnected, "the replay did not start");
        return new AeronSubscriber(subscription, null, handler);
    }

    @Override
    public List<String> dataPathThreads()
    {
        return null == driver ? List.of() : RawAeron.DRIVER_THREADS;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(archive, aeron, controlAeron, driver, server);
    }

    private int findPosition()
    {
        return RecordingPos.findCounterIdBySession(
            controlAeron.countersReader(), publication.sessionId(), archive.archiveId());
    }

    /** Compares the end of each message with the recorded position. */
    static final class RecordedPublisher implements LoadPublisher
    {
        private final ExclusivePublication publication;
        private final CountersReader counters;
        private final int positionId;
        private final AckListener ackListener;
        private final BufferClaim claim = new BufferClaim();
        private final long[] ends;
        private final int mask;
        private long sent;
        private long settled;

        RecordedPublisher(
            final ExclusivePublication publication,
            final CountersReader counters,
            final int positionId,
            final int window,
            final AckListener ackListener)
        {
            this.publication = publication;
            this.counters = counters;
            this.positionId = positionId;
            this.ackListener = ackListener;
            this.ends = new long[BitUtil.findNextPositivePowerOfTwo(Math.max(window, PublisherLoop.QUICK_WINDOW))];
            this.mask = ends.length - 1;
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            final long end = RawAeron.offer(publication, claim, buffer, offset, length);
            if (end <= 0)
            {
                return false;
            }
            ends[(int)sent & mask] = end;
            sent++;
            return true;
        }

        @Override
        public int poll()
        {
            final long recorded = counters.getCounterValue(positionId);
            final long before = settled;
            while (settled < sent && ends[(int)settled & mask] <= recorded)
            {
                ackListener.onOffsets((int)(settled - before), 1, 0, ends[(int)settled & mask]);
                settled++;
            }

            final int count = (int)(settled - before);
            if (0 < count)
            {
                ackListener.onSettled(count, true);
            }
            else if (settled < sent && !publication.isConnected())
            {
                throw new RunException("the Archive has stopped recording");
            }
            return count;
        }

        @Override
        public void close()
        {
            publication.close();
        }
    }
}
