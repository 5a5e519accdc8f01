package io.perigee.client.internal.admin;

import io.perigee.client.ClientContext;
import io.perigee.client.FoundMessages;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.AccessRefusals;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.Deadline;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetMessageId;
import io.perigee.protocol.access.Right;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.HostNames;
import io.perigee.transport.HostPort;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import static io.perigee.client.internal.admin.PendingRequest.check;

/**
 * Searches for stored messages at the broker of an admin, and reads them.
 */
final class MessageSearches
{
    private static final Duration SEARCH_PAUSE = Duration.ofMillis(20);

    private final ClientContext context;
    private final BrokerAdmin admin;
    private final AdminProxy requests;
    private final Connection connection;
    private final String brokerName;
    private final Function<Subscription, Subscriber> subscribers;

    /**
     * @param brokerName of the admin; empty for any.
     */
    MessageSearches(
        final ClientContext context,
        final BrokerAdmin admin,
        final AdminProxy requests,
        final Connection connection,
        final String brokerName,
        final Function<Subscription, Subscriber> subscribers)
    {
        this.context = context;
        this.admin = admin;
        this.requests = requests;
        this.connection = connection;
        this.brokerName = brokerName;
        this.subscribers = subscribers;
    }

    /** Search until the broker is able to, or the timeout is over. */
    PendingRequest search(final LongSupplier writer)
    {
        final Deadline deadline = new Deadline(context, admin.timeout());
        PendingRequest request = admin.send(writer);
        while (!deadline.isOver() &&
            (ErrorCode.SEARCH_BUSY == request.status() || ErrorCode.INDEX_NOT_READY == request.status()))
        {
            final Deadline pause = new Deadline(context, SEARCH_PAUSE);
            while (!pause.isOver())
            {
                pause.checkInterrupt();
                pause.idle(admin.poll());
            }
            request = admin.send(writer);
        }

        return request;
    }

    FoundMessages find(final String topic, final LongSupplier search, final Predicate<StoredMessage> predicate)
    {
        final PendingRequest found = check(search(search).ifDenied(connection.needs(Right.READ, topic)), topic);
        final MessageFetch fetch = fetch(topic, found.locations());
        final List<StoredMessage> messages = fetch.get(admin.timeout());
        return new FoundMessages(messages.stream().filter(predicate).toList(), found.isCut() || fetch.isCut());
    }

    StoredMessage at(final long position)
    {
        final String detail = "position " + position;
        return fetch(search(() -> requests.messageAt(position)), detail);
    }

    /** The message of a decoded offset message id. */
    StoredMessage at(final InetSocketAddress address, final long position)
    {
        return OffsetMessageId.namesLog(address) ? inLog(address, position) : atHost(address, position);
    }

    /** The id of another broker needs no request, so a silent broker does not delay the search for it. */
    private StoredMessage inLog(final InetSocketAddress log, final long position)
    {
        final StoredMessage message =
            brokerName.isEmpty() || OffsetMessageId.mayBeAt(log, brokerName) ? at(position) : null;
        if (null == message ||
            !OffsetMessageId.matches(log, message.broker().name(), message.record().bornTimestampMs()))
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, "position " + position + " of another log");
        }
        return message;
    }

    private StoredMessage atHost(final InetSocketAddress address, final long position)
    {
        final String detail = "position " + position + " of the broker at " + address;
        final PendingRequest found = search(() -> requests.messageAt(position));
        final BrokerAddress known = connection.broker().address();
        final InetSocketAddress knownAddress = HostNames.SYSTEM.await(known.host(), known.requestPort());
        final boolean isOfThisBroker = address.getPort() == known.requestPort() &&
            (knownAddress.isUnresolved() || knownAddress.getAddress().equals(address.getAddress()));
        if (!isOfThisBroker)
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND,
                detail + ", and this one is at " + HostPort.text(known.host(), known.requestPort()));
        }

        return fetch(found, detail);
    }

    private StoredMessage fetch(final PendingRequest found, final String detail)
    {
        found.ifDenied(AccessRefusals.needs(Right.READ, "the topic of the message at " + detail));
        final MessageLocation location = check(found, detail).locations().get(0);
        final String topic =
            check(admin.send(() -> requests.topicDescribe("", location.topicId())), detail).topic().name();
        final Namespace namespace = connection.namespace();
        final List<StoredMessage> messages = !topic.equals(namespace.qualify(topic)) ? List.of() :
            fetch(namespace.strip(topic), List.of(location)).get(admin.timeout());
        if (messages.isEmpty())
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, detail);
        }
        return messages.get(0);
    }

    private MessageFetch fetch(final String topic, final List<MessageLocation> locations)
    {
        final String name = connection.broker().name();
        return new MessageFetch(
            context, (subscription) -> subscribers.apply(subscription.broker(name)), topic, locations);
    }
}
