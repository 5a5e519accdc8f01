package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.FailedInput;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Step;
import io.perigee.client.Validators;
import io.perigee.client.consumer.listener.ConsumeOrderlyContext;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.ConsumeStepContext;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.consumer.listener.StepListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.MessageAttributes;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageBatch;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * One call of a step listener. Its thread encodes the outputs; after its success they belong to the I/O thread.
 */
public final class StepCall extends ConsumeOrderlyContext implements ConsumeStepContext
{
    /** In the place of a queue id. */
    public static final int ANY_QUEUE = -1;

    private final List<Output> outputs = new ArrayList<>();
    private final long firstOffset;
    private final long nextOffset;
    private final PerigeeException refusal;
    private final int maxLengthBytes;
    /** The time of the call, or the store time of an input if the broker's clock is ahead. */
    private final long timeMs;
    private long lengthBytes;
    private PerigeeException excess;
    private volatile boolean hasEnded;

    /**
     * A message with its destination.
     *
     * @param topic   as the application names it.
     * @param queueId or {@link #ANY_QUEUE}.
     * @param message with bytes of its own.
     */
    public record Output(String topic, int queueId, OutgoingMessage message)
    {
    }

    StepCall(final QueueWindow window, final List<CachedMessage> inputs, final long nowMs)
    {
        super(window.queue());
        final CachedMessage last = inputs.get(inputs.size() - 1);
        final FailedInput failed = window.failedInput();
        maxLengthBytes = window.maxStepLengthBytes();
        firstOffset = inputs.get(0).queueOffset();
        nextOffset = last.queueOffset() + 1;
        refusal = null != failed && 1 == inputs.size() && firstOffset == failed.queueOffset() ? failed.error() : null;
        timeMs = Math.max(nowMs, last.message().getStoreTimestamp());
    }

    /** The listener for an {@link OrderlyDispatcher} that makes steps. */
    public static MessageListenerOrderly adapt(final StepListener listener)
    {
        return (messages, context) ->
        {
            final StepCall call = (StepCall)context;
            try
            {
                listener.consumeMessage(messages, call);
            }
            catch (final Exception ex)
            {
                // Outputs past the limit are refused like any others, and do not count towards a dead letter.
                if (null == call.excess)
                {
                    LangUtil.rethrowUnchecked(ex);
                }
            }
            finally
            {
                call.hasEnded = true;
            }
            return ConsumeOrderlyStatus.SUCCESS;
        };
    }

    @Override
    public void send(final Message msg) throws MQClientException
    {
        check(msg);
        add(msg, ANY_QUEUE);
    }

    @Override
    public void send(final Message msg, final MessageQueue mq) throws MQClientException
    {
        check(msg);
        final String broker = getMessageQueue().getBrokerName();
        if (!broker.equals(mq.getBrokerName()) || !msg.getTopic().equals(mq.getTopic()) || mq.getQueueId() < 0)
        {
            throw illegal("the output needs a queue of '" + msg.getTopic() + "' at broker " + broker +
                ", which has the inputs, and not " + mq + ".");
        }
        add(msg, mq.getQueueId());
    }

    @Override
    public PerigeeException getRefusal()
    {
        return refusal;
    }

    /** Null unless the listener has tried to send more than a step can hold. */
    public PerigeeException excess()
    {
        return excess;
    }

    public List<Output> outputs()
    {
        return outputs;
    }

    public long firstOffset()
    {
        return firstOffset;
    }

    public long nextOffset()
    {
        return nextOffset;
    }

    private void check(final Message msg) throws MQClientException
    {
        if (hasEnded)
        {
            throw new IllegalStateException("a step takes outputs only during the call of its listener");
        }
        if (msg instanceof MessageBatch)
        {
            throw illegal("a step takes no batch. Send its messages one by one.");
        }
        Validators.checkMessage(msg, Integer.MAX_VALUE);
    }

    private void add(final Message msg, final int queueId) throws MQClientException
    {
        MessageClientIDSetter.setUniqID(msg);
        final OutgoingMessage message = new MessageAttributes(msg, null)
            .applyTo(new OutgoingMessage(), new UnsafeBuffer());
        if (!message.isDueAt(timeMs))
        {
            throw illegal("a step takes no delayed message. Send it with a producer.");
        }

        lengthBytes += Step.lengthOf((int)message.payloadLength()) + (long)msg.getBody().length;
        if (lengthBytes > maxLengthBytes)
        {
            outputs.clear();
            excess = new PerigeeException(ErrorCode.OUTPUTS_TOO_LARGE, "they exceed " + maxLengthBytes + " bytes");
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, excess.describe());
        }
        message.delay(Delay.NONE, 0).body(new UnsafeBuffer(msg.getBody().clone()), 0, msg.getBody().length);
        outputs.add(new Output(msg.getTopic(), queueId, message));
    }

    private static MQClientException illegal(final String text)
    {
        return new MQClientException(
            ResponseCode.MESSAGE_ILLEGAL, text + " (" + ErrorCode.REQUEST_INVALID.label() + ")");
    }
}
