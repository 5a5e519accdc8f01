package io.perigee.transport.session;

import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.TraceEncoder;
import io.perigee.protocol.TraceSampler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;

/**
 * Sends the broker the client's times of sampled messages, for its histograms of latency by stage. A sample is omitted
 * if the transport has no room for it.
 */
public final class SessionTracer
{
    private static final long NO_POSITION = -1;
    private static final int MAX_DEFERRED = 64;

    private final BrokerSession session;
    private final NanoClock clock;
    private final TraceSampler sampler = new TraceSampler();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final TraceEncoder encoder = new TraceEncoder();
    private final TraceDecoder decoder = new TraceDecoder();
    private final List<Deferred> deferred = new ArrayList<>();
    private long position = NO_POSITION;
    private long sentNs;
    private long receivedNs;

    /** Whether the broker can compare a time of this client with its own. */
    boolean sharesClock;

    SessionTracer(final BrokerSession session, final NanoClock clock)
    {
        this.session = session;
        this.clock = clock;
    }

    /** A producer is about to claim a send. The time goes first, or the broker would read it after the delivery. */
    public void beforeSend()
    {
        if (sharesClock && sampler.isSampled(session.handshake().traceInterval(), session.pollTimeNs()))
        {
            write(0, clock.nanoTime(), 0, 0);
        }
    }

    /** The broker names a sampled message of its next frame. */
    public void onTrace(final DirectBuffer buffer, final int offset)
    {
        decoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        onSample(decoder.position(), decoder.sentNs());
    }

    /** A sampled message is about to be handed out. */
    public void onSample(final long messagePosition, final long brokerSentNs)
    {
        receivedNs = clock.nanoTime();
        position = messagePosition;
        sentNs = brokerSentNs;
    }

    /** Whether a sample waits for its message. */
    public boolean hasSample()
    {
        return NO_POSITION != position;
    }

    /** The handler of a consumer has returned. */
    public void onHandled(final long messagePosition)
    {
        if (messagePosition == position)
        {
            position = NO_POSITION;
            write(messagePosition, sentNs, receivedNs, clock.nanoTime());
        }
    }

    /** Take over the sample of a message that is handled later; null if it has none. Any thread runs the result. */
    public Runnable defer(final long messagePosition)
    {
        if (messagePosition != position)
        {
            return null;
        }
        position = NO_POSITION;
        if (deferred.size() == MAX_DEFERRED)
        {
            return null;
        }
        final Deferred sample = new Deferred(messagePosition);
        deferred.add(sample);
        return sample;
    }

    /** Send the deferred samples that have ended. */
    public void poll()
    {
        for (int i = deferred.size() - 1; i >= 0; i--)
        {
            final Deferred sample = deferred.get(i);
            if (sample.isHandled)
            {
                deferred.remove(i);
                write(sample.messagePosition, sample.atSentNs, sample.atReceivedNs, sample.atHandledNs);
            }
        }
    }

    /** Forget the samples of the last session, whose broker may have had another clock. */
    void reset()
    {
        position = NO_POSITION;
        deferred.clear();
    }

    private void write(final long ofPosition, final long atSentNs, final long atReceivedNs, final long atHandledNs)
    {
        final long sequence = session.claim(MessageHeaderEncoder.ENCODED_LENGTH + TraceEncoder.BLOCK_LENGTH);
        if (sequence > 0)
        {
            encoder.wrapAndApplyHeader(session.buffer(), session.offset(), headerEncoder)
                .sessionId(session.sessionId())
                .sequence(sequence)
                .position(ofPosition)
                .sentNs(atSentNs)
                .receivedNs(atReceivedNs)
                .handledNs(atHandledNs);
            session.commit();
        }
    }

    private final class Deferred implements Runnable
    {
        private final long messagePosition;
        private final long atSentNs = sentNs;
        private final long atReceivedNs = receivedNs;
        private long atHandledNs;
        private volatile boolean isHandled;

        Deferred(final long messagePosition)
        {
            this.messagePosition = messagePosition;
        }

        @Override
        public void run()
        {
            atHandledNs = clock.nanoTime();
            isHandled = true;
        }
    }
}
