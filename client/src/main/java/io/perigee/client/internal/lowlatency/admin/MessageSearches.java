package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.ClientContext;
import io.perigee.client.FoundMessages;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.admin.QueueCalls.Found;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetMessageId;
import io.perigee.protocol.access.Right;
import io.perigee.transport.BrokerAddress;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Searches for stored messages at the broker of an admin, and reads them.
 */
final class MessageSearches
{
    /** Of the threads that share an admin. A broker has room for 16 searches of all its clients. */
    private static final int MAX_RUNNING = 4;

    private final ClientContext context;
    private final String brokerName;
    private final Function<Subscription, Subscriber> subscribers;
    /** The first ones run, and the others wait. */
    private final Queue<BlockingCalls> callers = new ConcurrentLinkedQueue<>();

    /**
     * @param brokerName of the admin; empty for any.
     */
    MessageSearches(
        final ClientContext context, final String brokerName, final Function<Subscription, Subscriber> subscribers)
    {
        this.context = context;
        this.brokerName = brokerName;
        this.subscribers = subscribers;
    }

    /** Run a search when those of earlier callers leave room for it. */
    <T> T admit(final BlockingCalls calls, final Supplier<T> search)
    {
        callers.add(calls);
        try
        {
            calls.pollUntil(() -> callers.stream().limit(MAX_RUNNING).anyMatch(calls::equals));
            return search.get();
        }
        finally
        {
            callers.remove(calls);
        }
    }

    FoundMessages find(
        final BlockingCalls calls, final String topic, final Call<Found> search, final Predicate<StoredMessage> filter)
    {
        final Found found = calls.get(search, topic, calls.connection.needs(Right.READ, topic));
        final FoundMessages read = fetch(calls, topic, found.locations());
        return new FoundMessages(read.messages().stream().filter(filter).toList(), found.isCut() || read.isCut());
    }

    RecordList records(
        final BlockingCalls calls,
        final int kind,
        final String topic,
        final String key,
        final long fromTimestampMs,
        final long fromPosition)
    {
        final Call<RecordList> search = RecordCalls.search(kind, topic, key, fromTimestampMs, fromPosition,
            (record) -> new StoredMessage(topic, calls.connection.broker(), record));
        return admit(calls, () -> calls.get(search, topic, calls.connection.needs(Right.READ, topic)));
    }

    StoredMessage at(final BlockingCalls calls, final long position)
    {
        return fetch(calls, calls.await(calls.start(QueueCalls.byPosition(position))), "position " + position);
    }

    /** The message of a decoded offset message id. */
    StoredMessage at(final BlockingCalls calls, final InetSocketAddress address, final long position)
    {
        return OffsetMessageId.namesLog(address) ? inLog(calls, address, position) : atHost(calls, address, position);
    }

    /** The id of another broker needs no request, so a silent broker does not delay the search for it. */
    private StoredMessage inLog(final BlockingCalls calls, final InetSocketAddress log, final long position)
    {
        final StoredMessage message =
            brokerName.isEmpty() || OffsetMessageId.mayBeAt(log, brokerName) ? at(calls, position) : null;
        if (null == message ||
            !OffsetMessageId.matches(log, message.broker().name(), message.record().bornTimestampMs()))
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, "position " + position + " of another log");
        }
        return message;
    }

    private StoredMessage atHost(final BlockingCalls calls, final InetSocketAddress address, final long position)
    {
        final String detail = "position " + position + " of the broker at " + address;
        final Result<Found> found = calls.await(calls.start(QueueCalls.byPosition(position)));
        final BrokerAddress known = calls.connection.broker().address();
        final InetSocketAddress knownAddress = HostNames.SYSTEM.await(known.host(), known.requestPort());
        final boolean isOfThisBroker = address.getPort() == known.requestPort() &&
            (knownAddress.isUnresolved() || knownAddress.getAddress().equals(address.getAddress()));
        if (!isOfThisBroker)
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND,
                detail + ", and this one is at " + HostPort.text(known.host(), known.requestPort()));
        }

        return fetch(calls, found, detail);
    }

    private StoredMessage fetch(final BlockingCalls calls, final Result<Found> found, final String detail)
    {
        final String need = AccessRefusals.needs(Right.READ, "the topic of the message at " + detail);
        final MessageLocation location = found.ifDenied(need).about(detail).get().first();
        final String topic = calls.get(TopicCalls.name(location.topicId()), detail, "");
        final Namespace namespace = calls.connection.namespace();
        final List<StoredMessage> messages = !topic.equals(namespace.qualify(topic)) ? List.of() :
            fetch(calls, namespace.strip(topic), List.of(location)).messages();
        if (messages.isEmpty())
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, detail);
        }
        return messages.get(0);
    }

    private FoundMessages fetch(final BlockingCalls calls, final String topic, final List<MessageLocation> locations)
    {
        final String name = calls.connection.broker().name();
        final MessageFetch fetch = new MessageFetch(
            context, (subscription) -> subscribers.apply(subscription.broker(name)), topic, locations);
        return new FoundMessages(fetch.get(calls.timeout), fetch.isCut());
    }
}
