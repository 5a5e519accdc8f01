package io.perigee.server.command.message;

import io.perigee.client.Feed;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Publishes a source through a feed, and leaves out the messages that an earlier run has stored. The position of a
 * message is its number, followed by six digits of a checksum of the topic and all messages so far. So another input is
 * refused, instead of losing its first messages.
 */
public final class FeedRun
{
    private static final long CHECKSUMS = 1_000_000;
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration STUCK_TIMEOUT = Duration.ofNanos(PublishRun.STUCK_TIMEOUT_NS);

    private final IdleStrategy idleStrategy = new BackoffIdleStrategy(100, 10, 1_000, MAX_PARK_NS);
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private final CRC32C checksum = new CRC32C();
    private final Terminal terminal;
    private final Feed feed;
    private final String name;
    private final boolean isJson;
    private long startPosition;
    private long count;

    public FeedRun(final Terminal terminal, final Feed feed, final String name, final boolean isJson)
    {
        this.terminal = terminal;
        this.feed = feed;
        this.name = name;
        this.isJson = isJson;
        checksum.update(feed.topic().name().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the exit code. */
    public int run(final LineSource source)
    {
        startPosition = feed.awaitPosition(STUCK_TIMEOUT);
        if (startPosition > 0 && startPosition < CHECKSUMS)
        {
            throw otherInput();
        }

        try
        {
            publish(source);
        }
        catch (final PerigeeException ex)
        {
            feed.closeNow();
            final CommandException failure = Failures.translate(ex);
            throw new CommandException(failure.code(),
                failure.getMessage() + "; the first " + feed.position() / CHECKSUMS + " messages are stored",
                ErrorCode.PRODUCER_REPLACED == ex.code() ? "The other instance continues after them." :
                failure.hint() + " The same command continues after them.", ex);
        }

        final long skipped = startPosition / CHECKSUMS;
        if (count < skipped && !isInterrupted())
        {
            source.checkEnd();
            throw otherInput();
        }
        final long published = feed.position() / CHECKSUMS - skipped;
        terminal.out().println(isJson ?
            new JsonText().beginObject().field("published", published).field("skipped", skipped).endObject() :
            "published " + published + " messages, skipped " + skipped + " that were stored before");
        source.checkEnd();
        return isInterrupted() ? ExitCode.INTERRUPTED : ExitCode.OK;
    }

    private void publish(final MessageSource source)
    {
        while (!source.isAtEnd() && !isInterrupted())
        {
            final OutgoingMessage message = source.poll();
            if (null == message)
            {
                idleStrategy.idle(feed.poll());
                continue;
            }

            final long position = nextPosition(message);
            if (count > startPosition / CHECKSUMS)
            {
                send(position, message);
            }
            else if (count == startPosition / CHECKSUMS && position != startPosition)
            {
                throw otherInput();
            }
            feed.poll();
        }
        awaitAnswers();
    }

    /** A slow link can take longer than the timeout for all of them. */
    private void awaitAnswers()
    {
        while (true)
        {
            final long position = feed.position();
            try
            {
                feed.awaitPosition(STUCK_TIMEOUT.dividedBy(isInterrupted() ? 2 : 1));
                return;
            }
            catch (final PerigeeException ex)
            {
                if (position == feed.position() || isInterrupted())
                {
                    throw ex;
                }
            }
        }
    }

    private long nextPosition(final OutgoingMessage message)
    {
        final int length = (int)message.payloadLength();
        payload.putInt(0, length, ByteOrder.LITTLE_ENDIAN);
        message.copyPayload(payload, Integer.BYTES);
        checksum.update(payload.byteArray(), 0, Integer.BYTES + length);
        return ++count * CHECKSUMS + checksum.getValue() % CHECKSUMS;
    }

    private void send(final long position, final OutgoingMessage message)
    {
        final long startNs = System.nanoTime();
        long result;
        while (OfferResults.isPending(result = feed.tryOffer(position, message)) && !isInterrupted())
        {
            if (System.nanoTime() - startNs > PublishRun.STUCK_TIMEOUT_NS)
            {
                throw new PerigeeException(
                    ErrorCode.OK == feed.fault() ? ErrorCode.BROKER_UNREACHABLE : feed.fault(), "");
            }
            idleStrategy.idle(feed.poll());
        }
        if (result < 0 && !isInterrupted())
        {
            awaitAnswers();
            throw new PerigeeException(OfferResults.codeOf(result, feed.topic()), "message " + count + " is not sent");
        }
    }

    private boolean isInterrupted()
    {
        return terminal.shutdownSignal().isRequested();
    }

    private CommandException otherInput()
    {
        return new CommandException(ErrorCode.FEED_POSITION_INVALID,
            "the input does not start with the messages that feed '" + name + "' has stored, so nothing is published",
            "Use the same topic, input and options as before. For others use another name, or run '" +
            Terminal.COMMAND + " feeds delete " + name + "'.");
    }
}
