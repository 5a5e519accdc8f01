package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeException;
import io.perigee.client.ReplyAddress;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;

/**
 * The deterministic part of an instance: the application's service with its time, timers and outputs. Its snapshot, in
 * the encoding of {@link DataOutputStream}:
 * <pre>
 *   position i64, time i64, number of outputs i64, their hash i64, the {@link ServiceClock}; the service's state
 * </pre>
 */
final class StateMachine implements Outputs
{
    /** Of the buffered outputs of one input. */
    private static final int MAX_OUTPUTS_LENGTH = 16 * 1024 * 1024;

    private final ServiceClock clock = new ServiceClock();
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private final OutgoingMessage reply = new OutgoingMessage();
    private final ServiceSetup setup;
    private OutputBuffer outputs = new OutputBuffer(0, 0);
    private long position;
    private long firstAddress;
    private String inputTopic;
    private boolean isApplying;
    private PerigeeException failure;

    StateMachine(final ServiceSetup setup)
    {
        this.setup = setup;
    }

    @Override
    public long timeMs()
    {
        return clock.timeMs();
    }

    @Override
    public String inputTopic()
    {
        return inputTopic;
    }

    @Override
    public void send(
        final String topic, final int queueId, final DirectBuffer buffer, final int offset, final int length)
    {
        send(topic, queueId, bodyOnly.body(buffer, offset, length));
    }

    @Override
    public void send(final String topic, final int queueId, final OutgoingMessage message)
    {
        checkApplying();
        if (!message.isDueAt(timeMs()))
        {
            throw new IllegalArgumentException("the output of a service cannot be delayed: use wakeAt");
        }
        if (outputs.tail() - firstAddress + message.payloadLength() > MAX_OUTPUTS_LENGTH)
        {
            throw new IllegalStateException(
                "the outputs of one input may take " + MAX_OUTPUTS_LENGTH + " bytes: send the rest after a wakeAt");
        }
        outputs.add(position, topic, queueId, message);
    }

    @Override
    public boolean reply(
        final ReplyAddress to, final DirectBuffer buffer, final int offset, final int length, final boolean isLast)
    {
        return reply(to, bodyOnly.body(buffer, offset, length), isLast);
    }

    @Override
    public boolean reply(final ReplyAddress to, final OutgoingMessage message, final boolean isLast)
    {
        return to.send(this, reply, message, isLast);
    }

    @Override
    public void wakeAt(final long dueMs)
    {
        checkApplying();
        clock.wakeAt(dueMs);
    }

    /**
     * Has no effect after a failure.
     *
     * @param topic null for a tick.
     */
    void apply(final RecordView input, final String topic)
    {
        if (null != failure)
        {
            return;
        }

        final long positionBefore = position;
        position = input.position();
        firstAddress = outputs.tail();
        final int topicCount = outputs.topics().size();
        inputTopic = null;
        isApplying = true;
        try
        {
            if (clock.advance(input, null == topic))
            {
                setup.guard().beginCallback("onTime", input.topicId(), input.queueId(), input.queueOffset());
                setup.service().onTime(clock.timeMs(), this);
            }
            if (null != topic)
            {
                inputTopic = topic;
                setup.guard().beginCallback("onMessage", input.topicId(), input.queueId(), input.queueOffset());
                setup.service().onMessage(input, this);
            }
        }
        catch (final Throwable ex)
        {
            // An Error too: the state is half changed, and the subscriber would deliver the input again.
            failure = setup.failure(ErrorCode.SERVICE_FAILED, "at position " + position + " threw " + ex + ", in " +
                (null == inputTopic ? "onTime" : "onMessage for offset " + input.queueOffset() + " of queue " +
                input.queueId() + " of " + topic), ex);
            outputs.truncate(firstAddress, topicCount);
            position = positionBefore;
        }
        setup.guard().endCallback();
        isApplying = false;
    }

    /** Null unless the service has thrown. */
    PerigeeException failure()
    {
        return failure;
    }

    /** Of the last input. */
    long position()
    {
        return position;
    }

    ServiceClock clock()
    {
        return clock;
    }

    OutputBuffer outputs()
    {
        return outputs;
    }

    SavedState save()
    {
        final SavedState bytes = new SavedState(Runtime.getRuntime().maxMemory());
        try (DataOutputStream out = new DataOutputStream(bytes))
        {
            out.writeLong(position);
            out.writeLong(clock.timeMs());
            out.writeLong(outputs.addedCount());
            out.writeLong(outputs.lastHash());
            clock.save(out);
            setup.guard().beginCallback("save");
            setup.service().save(bytes);
            setup.guard().endCallback();
            // The service may have caught the exception of the limit.
            bytes.checkRoom(0);
            return bytes;
        }
        catch (final Throwable ex)
        {
            bytes.discard();
            throw setup.failure(ErrorCode.SERVICE_FAILED, "cannot save at position " + position + ": " + ex, ex);
        }
    }

    /** Only before the first input. */
    StateMachine load(final byte[] snapshot, final int length)
    {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot, 0, length)))
        {
            position = in.readLong();
            final long timeMs = in.readLong();
            outputs = new OutputBuffer(in.readLong(), in.readLong());
            clock.load(timeMs, in);
            setup.guard().beginCallback("load");
            setup.service().load(in);
            setup.guard().endCallback();
            return this;
        }
        catch (final Throwable ex)
        {
            throw setup.failure(
                ErrorCode.SERVICE_FAILED, "cannot load the snapshot of position " + position + ": " + ex, ex);
        }
    }

    private void checkApplying()
    {
        if (!isApplying)
        {
            throw new IllegalStateException("Outputs is valid only in onMessage and onTime");
        }
    }
}
