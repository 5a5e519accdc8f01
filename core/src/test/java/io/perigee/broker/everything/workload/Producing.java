package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.exception.RequestTimeoutException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.protocol.ErrorCode;
import org.agrona.LangUtil;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.stream.Stream;

/** A {@link DefaultMQProducer}. Its calls can wait, so they are made between the faults. */
abstract class Producing extends Sender
{
    DefaultMQProducer producer;

    Producing(final World world, final String topic)
    {
        super(world, topic);
    }

    @Override
    public void sendOnce()
    {
        super.sendOnce();
        sendAndWait();
    }

    @Override
    void connect()
    {
        producer = newProducer();
        producer.setSendMsgTimeout(random.nextInt(100, 500));
        process.start(producer, producer::start, producer::shutdown);
    }

    @Override
    void send()
    {
    }

    @Override
    void act()
    {
        final long endMs = world.nowMs() + 50;
        for (int i = random.nextInt(1, 8); i > 0 && isActive() && world.nowMs() < endMs; i--)
        {
            sendAndWait();
        }
    }

    DefaultMQProducer newProducer()
    {
        return new DefaultMQProducer(name);
    }

    void sendAndWait()
    {
    }

    /** Make a call that sends messages, and report what it throws. */
    void call(final List<Sent> messages, final Executable call)
    {
        unanswered.addAll(messages);
        try
        {
            call.execute();
        }
        catch (final Throwable failure)
        {
            onFailure(messages, failure);
        }
    }

    void onResult(final List<Sent> messages, final SendResult result)
    {
        final ErrorCode code =
            SendStatus.SEND_OK == result.getSendStatus() ? ErrorCode.OK : ErrorCode.SLAVE_NOT_AVAILABLE;
        for (int i = 0; i < messages.size(); i++)
        {
            onAnswer(messages.get(i), code, result.getQueueOffset() + i);
        }
    }

    void onFailure(final List<Sent> messages, final Throwable failure)
    {
        if (failure instanceof RuntimeException || failure instanceof Error)
        {
            LangUtil.rethrowUnchecked(failure);
        }
        final String text = failure + " " + failure.getCause();
        world.note(() -> text);
        final ErrorCode code = failure instanceof RequestTimeoutException ? ErrorCode.NO_REPLY :
            Stream.concat(Stream.of(ErrorCode.OUTCOME_UNKNOWN), Stream.of(ErrorCode.values()))
                .filter((each) -> text.contains(each.label())).findFirst().orElse(ErrorCode.BROKER_UNREACHABLE);
        messages.forEach((sent) -> onAnswer(sent, code, Sends.NO_OFFSET));
    }
}
