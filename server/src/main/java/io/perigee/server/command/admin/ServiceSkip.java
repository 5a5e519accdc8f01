package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Table;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static io.perigee.protocol.ServiceNames.MANIFEST_QUEUE;
import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * Gives up the inputs of a service that are removed or damaged. The broker answers the request with a snapshot that
 * continues past them, so all instances and replays skip the same inputs.
 *
 * @param client that sends the request.
 * @param names  of the service.
 */
public record ServiceSkip(PerigeeClient client, ServiceNames names)
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long CHECK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Send the request, and wait for the snapshot. */
    public String apply(final BrokerAdmins brokers, final boolean isJson)
    {
        final Table table = new Table(brokers.column(), "SERVICE", "SNAPSHOT");
        brokers.requestNamed(this::skip).forEach((broker, offset) -> table.row(broker, names.service(), offset));
        final String result = "service " + names.service() + " has a snapshot that continues past any missed inputs";
        brokers.checkAllAnswered(result);

        return isJson ? table.text(true) : result + ": start it now";
    }

    /** Returns the queue offset of the new manifest. */
    private long skip(final String broker, final Admin admin)
    {
        final long offset = request(broker) + 1;
        final long startNs = System.nanoTime();
        while (admin.queueOffsets(names.progress(), MANIFEST_QUEUE).maxOffset() <= offset)
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new CommandException(ErrorCode.SERVICE_HOLDS_LOG,
                    "broker " + broker + " has not yet stored the new snapshot of service " + names.service(),
                    "The request stays stored. The broker's log names any obstacle.");
            }
            LockSupport.parkNanos(CHECK_PAUSE_NS);
        }

        return offset;
    }

    private long request(final String broker)
    {
        try (Publisher publisher = client.addIdempotentPublisher(names.progress(), broker, MANIFEST_QUEUE))
        {
            final UnsafeBuffer body = new UnsafeBuffer(ServiceNames.SKIP_REQUEST.getBytes(US_ASCII));
            publisher.awaitConnected(Admin.TIMEOUT_DEFAULT);

            return new SingleSends(publisher, client.context().idleStrategy().get()).send(
                new OutgoingMessage().queueId(MANIFEST_QUEUE).body(body, 0, body.capacity()), "the request to skip");
        }
    }
}
