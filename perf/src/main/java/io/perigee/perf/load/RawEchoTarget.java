package io.perigee.perf.load;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.BufferClaim;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * The near end of the raw echo. A message that has come back counts as acknowledged.
 */
final class RawEchoTarget extends LoadTarget
{
    private final LoadControl control;
    private final RawEcho echo;
    private final MediaDriver driver;
    private final Aeron aeron;

    RawEchoTarget(final LoadSettings settings, final LoadControl control)
    {
        super(settings);
        this.control = control;
        echo = settings.has(LoadKey.SINGLE_JVM) ? new RawEcho(settings) : null;
        driver = Carrier.UDP == settings.get(LoadKey.CARRIER) && null == echo ?
            RawAeron.launchClientDriver(settings) : null;
        aeron = RawAeron.connect(null == driver ? settings.get(LoadKey.AERON_DIRECTORY) : driver.aeronDirectoryName());
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final ExclusivePublication publication = aeron.addExclusivePublication(
            RawAeron.channel(settings, LoadKey.PING_PORT), RawAeron.PING_STREAM_ID);
        await(publication::isConnected, "the echo did not answer");
        if (settings.get(LoadKey.SIZE_BYTES) > publication.maxMessageLength())
        {
            throw new RunException("raw Aeron takes messages of up to " + publication.maxMessageLength() +
                " bytes with the terms that Perigee uses; Perigee sends larger ones in parts");
        }
        return new EchoPublisher(publication, () -> control.ofSubscribers(Progress.Count.RECEIVED), ackListener);
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final Subscription subscription = aeron.addSubscription(
            RawAeron.receivingChannel(settings, LoadKey.PONG_PORT), RawAeron.PONG_STREAM_ID);
        await(subscription::isConnected, "the echo did not connect back");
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
        CloseHelper.quietCloseAll(aeron, driver, echo);
    }

    private static final class EchoPublisher implements LoadPublisher
    {
        private final ExclusivePublication publication;
        private final LongSupplier received;
        private final AckListener ackListener;
        private final BufferClaim claim = new BufferClaim();
        private long settled;

        EchoPublisher(
            final ExclusivePublication publication, final LongSupplier received, final AckListener ackListener)
        {
            this.publication = publication;
            this.received = received;
            this.ackListener = ackListener;
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return 0 < RawAeron.offer(publication, claim, buffer, offset, length);
        }

        @Override
        public int poll()
        {
            final long position = received.getAsLong();
            final int count = (int)(position - settled);
            if (0 < count)
            {
                settled = position;
                ackListener.onSettled(count, true);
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
