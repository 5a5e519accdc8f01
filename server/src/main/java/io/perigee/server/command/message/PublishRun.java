package io.perigee.server.command.message;

import io.perigee.client.AckHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.RecallHandle;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;
import io.perigee.protocol.OffsetMessageId;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Terminal;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Publishes all messages of a source, and prints and counts their results.
 */
public final class PublishRun
{
    public static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    static final long STUCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);
    /** The process ends 10 s after a signal. */
    private static final long INTERRUPTED_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(8);
    private static final int SLOWEST_BYTES_PER_SECOND = 16 * 1024;

    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_ERRORS = 10;

    private final IdleStrategy idleStrategy = new BackoffIdleStrategy(100, 10, 1_000, MAX_PARK_NS);
    private final Terminal terminal;
    private final TargetQueues queues;
    private final Map<Publisher, Results> results = new IdentityHashMap<>();
    private final Map<ErrorCode, Long> failedByCode = new EnumMap<>(ErrorCode.class);
    private final Set<ErrorCode> awaitedRefusals = EnumSet.noneOf(ErrorCode.class);
    private final long createdNs = System.nanoTime();
    private final int maxMessageLengthBytes;
    private final boolean isQuiet;
    private final boolean isJson;
    private int longestLength;
    /** The last time at which no signal had come. */
    private long uninterruptedNs;
    /** All messages of a run are delayed, or none. */
    private boolean areDelayed;
    private boolean isDenied;
    private long offered;
    private long stored;
    private long failed;

    /**
     * @param queues of which at least one is connected.
     */
    public PublishRun(final Terminal terminal, final TargetQueues queues, final boolean isQuiet, final boolean isJson)
    {
        this.terminal = terminal;
        this.queues = queues;
        this.isQuiet = isQuiet;
        this.isJson = isJson;
        this.maxMessageLengthBytes = queues.connected().maxMessageLengthBytes();
        for (final TargetQueues.Broker broker : queues.brokers())
        {
            broker.publisher().ackHandler(results.computeIfAbsent(broker.publisher(), (key) -> new Results(broker)));
        }
    }

    /** Longer bodies are rejected, whichever broker they are for. */
    public int maxMessageLengthBytes()
    {
        return maxMessageLengthBytes;
    }

    /** Returns the exit code. */
    public int run(final MessageSource source)
    {
        while (!source.isAtEnd() && !isDenied && !terminal.shutdownSignal().isRequested())
        {
            final OutgoingMessage message = source.poll();
            if (null == message)
            {
                // Prints results while the input is idle.
                terminal.out().flush();
                idleStrategy.idle(queues.poll() + (source.isDueSoon() ? 1 : 0));
            }
            else
            {
                send(message, source.bornTimestampUs());
            }
        }
        uninterruptedNs = System.nanoTime();
        queues.brokers().forEach((broker) -> awaitResults(broker.publisher()));
        terminal.out().println(isJson ?
            new JsonText().beginObject().field("published", stored).field("failed", failed).endObject() :
            "published " + stored + " messages, " + failed + " failed");
        if (failed > MAX_ERRORS && !isJson)
        {
            terminal.err().println(failedByCode.entrySet().stream()
                .map((entry) -> entry.getValue() + " with " + entry.getKey().label())
                .collect(Collectors.joining(", ", "failed messages: ", "")));
        }

        queues.brokers().stream().map((broker) -> broker.publisher().lastSessionEnd())
            .filter((loss) -> ErrorCode.OK != loss).findFirst().ifPresent((loss) ->
            terminal.err().println("the connection was lost meanwhile: " + loss.label() + " " + loss.sentence() +
                (source.isAtEnd() && stored == offered ? "; all messages were stored" : "")));
        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED :
            0 == failed ? ExitCode.OK : ExitCode.FAILED;
    }

    private void send(final OutgoingMessage message, final long bornTimestampUs)
    {
        offered++;
        areDelayed = Delay.NONE != message.delayKind();
        final TargetQueues.Broker broker = queues.brokerOf(message.queueId());
        final Publisher publisher = broker.publisher();

        final long startNs = System.nanoTime();
        longestLength = Math.max(longestLength, Math.min(message.bodyLength(), maxMessageLengthBytes));
        message.topic(broker.topic()).queueId(message.queueId() - broker.firstIndex());
        long result = offer(publisher, message, bornTimestampUs);
        while (OfferResults.isPending(result) || isBlocked(publisher, result))
        {
            if (terminal.shutdownSignal().isRequested())
            {
                return;
            }
            if (ErrorCode.BROKER_AWAY == publisher.fault() && 0 == publisher.topic().queueCount())
            {
                fail(broker, ErrorCode.BROKER_AWAY, "message " + offered + " is for broker " + broker.name() +
                    ", which is away", 1);
                return;
            }
            if (isUnreachable(publisher))
            {
                queues.poll();
                fail(broker, ErrorCode.BROKER_UNREACHABLE,
                    "message " + offered + " is for broker " + broker.name() + ", which does not answer", 1);
                return;
            }
            if (isStuck(publisher, startNs))
            {
                throw stuck(publisher);
            }
            idleStrategy.idle(queues.poll());
            result = offer(publisher, message, bornTimestampUs);
        }

        if (result > 0)
        {
            if (isJson && !isQuiet)
            {
                results.get(publisher).bornTimestampsMs.put(result, publisher.lastBornTimestampMs());
            }
            queues.poll();
        }
        else
        {
            onRejected(broker, result, message.bodyLength());
        }
    }

    private long offer(final Publisher publisher, final OutgoingMessage message, final long bornTimestampUs)
    {
        if (message.bodyLength() > maxMessageLengthBytes)
        {
            return Publisher.MESSAGE_TOO_LARGE;
        }
        if (MessageSource.NOW != bornTimestampUs)
        {
            ((DefaultPublisher)publisher).nextBornTimestampUs(bornTimestampUs);
        }

        return publisher.offer(message);
    }

    /** One of several brokers has not been connected since the start. The messages for the others go on. */
    private boolean isUnreachable(final Publisher publisher)
    {
        return 0 == publisher.topic().queueCount() && System.nanoTime() - createdNs > CONNECT_TIMEOUT_NS;
    }

    /** Whether a broker that was connected refuses new sessions until an operator acts. Prints each reason once. */
    private boolean isBlocked(final Publisher publisher, final long result)
    {
        final ErrorCode code = Publisher.REFUSED == result ? publisher.topic().refusal() : ErrorCode.OK;
        final boolean isBlocked = ErrorKind.BLOCKED == code.kind() && publisher.topic().queueCount() > 0;
        if (isBlocked && awaitedRefusals.add(code))
        {
            terminal.err().println("waiting up to " + TimeUnit.NANOSECONDS.toSeconds(STUCK_TIMEOUT_NS) + " s: " +
                new PerigeeException(code, publisher.topic().explanation(code)).describe());
        }
        return isBlocked;
    }

    private void onRejected(final TargetQueues.Broker broker, final long result, final int bodyLength)
    {
        final Publisher publisher = broker.publisher();
        final ErrorCode code = OfferResults.codeOf(result, broker.topic());
        if (Failures.isRefusal(code))
        {
            refuse(broker.topic(), code, 1);
        }
        else if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            final int maxBodyLength = Math.min(maxMessageLengthBytes, publisher.maxMessageLengthBytes());
            final boolean isBody = bodyLength > maxBodyLength;
            final int limit = isBody ? maxBodyLength : publisher.maxAttributesLengthBytes();
            fail(broker, ErrorCode.MESSAGE_TOO_LARGE, (isBody ? "message " + offered + " is" :
                "key, tag and headers of message " + offered + " are") + " longer than the limit of " + limit +
                " bytes (" + Sizes.text(limit) + ", " +
                (isBody ? "maxMessageLengthBytes" : "maxAttributesLengthBytes") + ")", 1);
        }
        else
        {
            fail(broker, code, code.sentence(), 1);
        }
    }

    private void awaitResults(final Publisher publisher)
    {
        long lastProgressNs = System.nanoTime();
        int inFlight = publisher.inFlight();
        while (publisher.inFlight() > 0)
        {
            idleStrategy.idle(queues.poll());
            if (publisher.inFlight() != inFlight)
            {
                inFlight = publisher.inFlight();
                lastProgressNs = System.nanoTime();
            }
            else if (isStuck(publisher, lastProgressNs))
            {
                throw stuck(publisher);
            }

            if (!terminal.shutdownSignal().isRequested())
            {
                uninterruptedNs = System.nanoTime();
            }
            else if (publisher.inFlight() > 0 && System.nanoTime() - uninterruptedNs > INTERRUPTED_TIMEOUT_NS)
            {
                terminal.err().println("interrupted: " + publisher.inFlight() + " messages for broker " +
                    publisher.broker().name() + " have no result, and may be stored or not");
                return;
            }
        }
    }

    private boolean isStuck(final Publisher publisher, final long sinceNs)
    {
        return System.nanoTime() - sinceNs > stuckTimeoutNs(publisher);
    }

    /** A connected broker answers a long message only when a slow link has carried all of it. */
    private long stuckTimeoutNs(final Publisher publisher)
    {
        return STUCK_TIMEOUT_NS +
            (publisher.isConnected() ? TimeUnit.SECONDS.toNanos(longestLength / SLOWEST_BYTES_PER_SECOND) : 0);
    }

    private CommandException stuck(final Publisher publisher)
    {
        final ErrorCode fault = publisher.fault();
        final ErrorCode code = ErrorCode.OK == fault ? ErrorCode.BROKER_UNREACHABLE : fault;
        return new CommandException(code, code.sentence() + " for " +
            TimeUnit.NANOSECONDS.toSeconds(stuckTimeoutNs(publisher)) + " s; " + stored + " messages were stored, " +
            results.keySet().stream().mapToInt(Publisher::inFlight).sum() + " have no result");
    }

    /** Ends the run, because further messages would be refused, too. */
    private void refuse(final PublishedTopic topic, final ErrorCode code, final int count)
    {
        if (!isDenied)
        {
            terminal.report(Failures.translate(new PerigeeException(code, topic.explanation(code))), isJson);
        }
        isDenied = true;
        countFailed(code, count);
    }

    /** Prints each code at least once, since one may advise to send again and the next one forbid it. */
    private void fail(final TargetQueues.Broker broker, final ErrorCode code, final String sentence, final int count)
    {
        if (failed < MAX_ERRORS || !failedByCode.containsKey(code))
        {
            terminal.report(new CommandException(
                code, count > 1 ? sentence + " (" + count + " messages)" : sentence).at(broker.name()), isJson);
        }
        countFailed(code, count);
    }

    private void countFailed(final ErrorCode code, final int count)
    {
        failed += count;
        failedByCode.merge(code, (long)count, Long::sum);
    }

    /** Prints and counts the results of one broker. */
    private final class Results implements AckHandler
    {
        /** By sequence, for the ids in JSON. */
        private final Long2LongHashMap bornTimestampsMs = new Long2LongHashMap(Long.MIN_VALUE);
        private final TargetQueues.Broker broker;

        private Results(final TargetQueues.Broker broker)
        {
            this.broker = broker;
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
            final ErrorCode code = ErrorCode.of(status);
            if (ErrorCode.OK == code)
            {
                stored += count;
            }
            else if (Failures.isRefusal(code))
            {
                refuse(broker.topic(), code, count);
            }
            else
            {
                fail(broker, code, code.sentence(), count);
            }
            for (int i = 0; !isQuiet && i < count; i++)
            {
                final long bornMs = bornTimestampsMs.remove(sequence + i);
                if (ErrorCode.OK == code && areDelayed)
                {
                    printDelayed(queueId, queueOffset, position);
                }
                else if (ErrorCode.OK == code)
                {
                    printStored(queueId, queueOffset + i, bornMs, position + (long)i * recordLengthBytes);
                }
            }
        }

        private void printDelayed(final int queueId, final long dueTime, final long position)
        {
            final String topic = broker.publisher().topic().name();
            final String handle = new RecallHandle(topic, broker.name(), dueTime, position, "").text();
            terminal.out().println(isJson ?
                new JsonText().beginObject()
                    .field("topic", topic).field("broker", broker.name()).field("queue", queueId)
                    .field("delayed", true).field("recallHandle", handle).endObject() :
                "stored " + (queues.areSeveralBrokers() ? broker.name() + " " : "") + topic + "/" + queueId +
                " delayed, recall handle " + handle);
        }

        private void printStored(final int queueId, final long queueOffset, final long bornMs, final long position)
        {
            final String topic = broker.publisher().topic().name();
            terminal.out().println(isJson ?
                new JsonText().beginObject()
                    .field("topic", topic).field("broker", broker.name()).field("queue", queueId)
                    .field("offset", queueOffset).field("id", OffsetMessageId.of(broker.name(), bornMs, position))
                    .endObject() :
                "stored " + (queues.areSeveralBrokers() ? broker.name() + " " : "") + topic + "/" + queueId +
                " offset " + queueOffset);
        }
    }
}
