package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.KeyQueues;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A message that an operator has typed. It goes to the queue of its key, as with any producer, or else to the first.
 *
 * @param topic that exists.
 * @param key   may be empty.
 * @param tag   may be empty.
 * @param body  is sent in UTF-8.
 */
public record TestMessage(String topic, String key, String tag, String body)
{
    private static final int MAX_LENGTH = 4 * 1024;

    private record Queue(String broker, int queueId)
    {
    }

    public TestMessage
    {
        final int length = (key + tag + body).getBytes(UTF_8).length;
        if (length > MAX_LENGTH)
        {
            throw new CommandException(ErrorCode.REQUEST_INVALID, "key, tag and body of a test message have " + length +
                " bytes, and may have " + MAX_LENGTH, "Send it with 'perigee pub'.");
        }
    }

    /** Send it, and return its place as JSON. */
    public String send(final PerigeeClient client)
    {
        final Queue queue = queue(client);
        final UnsafeBuffer keys = new UnsafeBuffer(key.getBytes(UTF_8));
        final UnsafeBuffer bytes = new UnsafeBuffer(body.getBytes(UTF_8));
        final OutgoingMessage message = new OutgoingMessage().queueId(queue.queueId)
            .keys(keys, 0, keys.capacity()).body(bytes, 0, bytes.capacity());
        try (Publisher publisher = client.addIdempotentPublisher(topic, queue.broker, queue.queueId))
        {
            publisher.awaitConnected(Admin.TIMEOUT_DEFAULT);
            final long offset = new SingleSends(publisher, client.context().idleStrategy().get())
                .send(tag.isEmpty() ? message : message.tag(tag), "the test message");
            if (Publisher.MESSAGE_TOO_LARGE == offset)
            {
                throw new PerigeeException(ErrorCode.MESSAGE_TOO_LARGE, "the test message");
            }
            return new JsonText().beginObject().field("topic", topic).field("broker", queue.broker)
                .field("queue", queue.queueId).field("offset", offset).endObject().toString();
        }
    }

    /** A key keeps its queue in any state of the brokers. If none accepts messages, the first gives the reason. */
    private Queue queue(final PerigeeClient client)
    {
        try (Admin admin = client.admin())
        {
            final List<BrokerInfo> route =
                admin.brokers(topic).stream().sorted(Comparator.comparing(BrokerInfo::name)).toList();
            if (key.isEmpty())
            {
                return new Queue(route.stream().filter((it) -> it.isMaster() && Permission.isWritable(it.permission()))
                    .findFirst().orElse(route.get(0)).name(), 0);
            }
            final List<Queue> queues = route.stream().flatMap((broker) ->
                IntStream.range(0, broker.writeQueueCount()).mapToObj((id) -> new Queue(broker.name(), id))).toList();
            return queues.get(KeyQueues.indexOf(key, queues.size()));
        }
    }
}
