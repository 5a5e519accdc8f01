package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.common.message.MessageDecoder;
import io.perigee.protocol.OffsetMessageId;

import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Searches for messages at all brokers. Results have the newest message first.
 */
public final class MessageSearch
{
    private MessageSearch()
    {
    }

    /** Both ends of the time are included. */
    public static FoundMessages byKey(
        final BrokerAdmins brokers,
        final String topic,
        final String key,
        final int limit,
        final long beginMs,
        final long endMs)
    {
        final Collection<FoundMessages> found =
            brokers.request((admin) -> admin.queryMessage(topic, key, limit, beginMs, endMs)).values();
        final List<StoredMessage> messages = newestFirst(found.stream().map(FoundMessages::messages).toList());
        return new FoundMessages(messages.subList(0, Math.min(limit, messages.size())),
            messages.size() > limit || found.stream().anyMatch(FoundMessages::isCut));
    }

    /** Empty if the key has no value. */
    public static List<StoredMessage> lastValue(final BrokerAdmins brokers, final String topic, final String key)
    {
        return newestFirst(brokers.request((admin) -> Stream.ofNullable(admin.lastValue(topic, key)).toList()).values())
            .stream().limit(1).toList();
    }

    /** With a null topic, only an id that contains the place of the message is found. */
    public static List<StoredMessage> byId(final BrokerAdmins brokers, final String topic, final String id)
    {
        return newestFirst(brokers.request((admin) -> MQAdminMethods.messagesById(admin, topic, id)).values());
    }

    /** Why no broker has the message of an offset id with an address; null for other ids, or if one has it. */
    public static String missOfHostId(final BrokerAdmins brokers, final String id)
    {
        try
        {
            if (OffsetMessageId.namesLog((InetSocketAddress)MessageDecoder.decodeMessageId(id).getAddress()))
            {
                return null;
            }
        }
        catch (final UnknownHostException | IllegalArgumentException ignore)
        {
            return null;
        }
        final Collection<String> reasons = brokers.request((admin) -> miss(admin, id)).values();
        return reasons.isEmpty() || reasons.contains("") ? null : String.join("; ", reasons);
    }

    private static String miss(final Admin admin, final String id)
    {
        try
        {
            MQAdminMethods.storedMessage(admin, id);
            return "";
        }
        catch (final PerigeeException ex)
        {
            return ex.getMessage();
        }
    }

    /** Merge the messages of brokers. Those of one broker stay in its order, which a clock cannot change. */
    private static List<StoredMessage> newestFirst(final Collection<List<StoredMessage>> found)
    {
        return 1 == found.size() ? found.iterator().next() : found.stream().flatMap(List::stream).sorted(
            Comparator.comparingLong((StoredMessage message) -> message.record().storeTimestampMs()).reversed())
            .toList();
    }
}
