package io.perigee.server.command.message;

import io.perigee.client.AckHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.common.MessageReader;
import io.perigee.common.message.MessageDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Terminal;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;

/**
 * Publishes all messages of a source, and prints and counts their results.
 */
public final class PublishRun implements AckHandler
{
    static final long STUCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_ERRORS = 10;

    private final IdleStrategy idleStrategy = new BackoffIdleStrategy(100, 10, 1_000, MAX_PARK_NS);
    private final Terminal terminal;
    private final Publisher publisher;
    private final boolean isBrokerNamed;
    private final boolean isQuiet;
    private final boolean isJson;
    private long offered;
    private long stored;
    private long failed;

    /**
     * @param isBrokerNamed whether results start with the name of the broker.
     */
    public PublishRun(
        final Terminal terminal,
        final Publisher publisher,
        final boolean isBrokerNamed,
        final boolean isQuiet,
        final boolean isJson)
    {
        this.terminal = terminal;
        this.publisher = publisher;
        this.isBrokerNamed = isBrokerNamed;
        this.isQuiet = isQuiet;
        this.isJson = isJson;
        publisher.ackHandler(this);
    }

    /** Returns the exit code. */
    public int run(final MessageSource source)
    {
        while (!source.isAtEnd() && !terminal.shutdownSignal().isRequested())
        {
            final OutgoingMessage message = source.poll();
            if (null == message)
            {
                // Prints results while the input is idle.
                terminal.out().flush();
                idleStrategy.idle(publisher.poll());
            }
            else
            {
                send(message);
            }
        }
        awaitResults();
        terminal.out().println(isJson ?
            new JsonText().beginObject().field("published", stored).field("failed", failed).endObject() :
            "published " + stored + " messages, " + failed + " failed");

        final ErrorCode loss = publisher.lastSessionEnd();
        if (ErrorCode.OK != loss)
        {
            terminal.err().println("the connection was lost meanwhile: " + loss.label() + " " + loss.sentence());
        }
        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED :
            0 == failed ? ExitCode.OK : ExitCode.FAILED;
    }

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        if (ErrorCode.OK.status() != status)
        {
            final ErrorCode code = ErrorCode.of(status);
            fail(code, code.sentence(), count);
            return;
        }

        stored += count;
        for (int i = 0; !isQuiet && i < count; i++)
        {
            printStored(queueId, queueOffset + i, position + (long)i * recordLengthBytes);
        }
    }

    private void send(final OutgoingMessage message)
    {
        final long startNs = System.nanoTime();
        offered++;
        long result = publisher.offer(message);
        while (Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result)
        {
            if (terminal.shutdownSignal().isRequested())
            {
                return;
            }
            if (System.nanoTime() - startNs > STUCK_TIMEOUT_NS)
            {
                throw stuck();
            }
            idleStrategy.idle(publisher.poll());
            result = publisher.offer(message);
        }

        if (result > 0)
        {
            publisher.poll();
        }
        else
        {
            onRejected(result, message.bodyLength());
        }
    }

    private void onRejected(final long result, final int bodyLength)
    {
        if (Publisher.MESSAGE_TOO_LARGE == result)
        {
            final boolean isBody = bodyLength > publisher.maxMessageLengthBytes();
            final int limit = isBody ? publisher.maxMessageLengthBytes() : publisher.maxAttributesLengthBytes();
            fail(ErrorCode.MESSAGE_TOO_LARGE, (isBody ? "message " + offered + " is" :
                "key, tag and headers of message " + offered + " are") + " longer than the limit of " + limit +
                " bytes (" + Sizes.text(limit) + ", " +
                (isBody ? "maxMessageLengthBytes" : "maxAttributesLengthBytes") + ")", 1);
        }
        else
        {
            final ErrorCode code = Publisher.TOPIC_NOT_FOUND == result ? ErrorCode.TOPIC_NOT_FOUND :
                Publisher.QUEUE_NOT_FOUND == result ? ErrorCode.QUEUE_NOT_FOUND : ErrorCode.BROKER_UNREACHABLE;
            fail(code, code.sentence(), 1);
        }
    }

    private void awaitResults()
    {
        long lastProgressNs = System.nanoTime();
        int inFlight = publisher.inFlight();
        while (publisher.inFlight() > 0)
        {
            idleStrategy.idle(publisher.poll());
            if (publisher.inFlight() != inFlight)
            {
                inFlight = publisher.inFlight();
                lastProgressNs = System.nanoTime();
            }
            else if (System.nanoTime() - lastProgressNs > STUCK_TIMEOUT_NS)
            {
                throw stuck();
            }
        }
    }

    private CommandException stuck()
    {
        final ErrorCode fault = publisher.fault();
        final ErrorCode code = ErrorCode.OK == fault ? ErrorCode.BROKER_UNREACHABLE : fault;
        return new CommandException(code, code.sentence() + " for " +
            TimeUnit.NANOSECONDS.toSeconds(STUCK_TIMEOUT_NS) + " s; " + stored + " messages were stored, " +
            publisher.inFlight() + " have no result");
    }

    private void printStored(final int queueId, final long queueOffset, final long position)
    {
        final String topic = publisher.topic().name();
        final String broker = publisher.broker().name();
        terminal.out().println(isJson ?
            new JsonText().beginObject()
                .field("topic", topic).field("broker", broker).field("queue", queueId).field("offset", queueOffset)
                .field("id", MessageDecoder.createMessageId(MessageReader.address(publisher.broker()), position))
                .endObject() :
            "stored " + (isBrokerNamed ? broker + " " : "") + topic + "/" + queueId + " offset " + queueOffset);
    }

    private void fail(final ErrorCode code, final String sentence, final int count)
    {
        if (failed < MAX_ERRORS)
        {
            terminal.report(new CommandException(
                code, count > 1 ? sentence + " (" + count + " messages)" : sentence), isJson);
        }
        failed += count;
    }
}
