package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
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
        long offset = request(broker);
        RecordView answer;
        do
        {
            answer = awaitMessage(broker, admin, ++offset);
        }
        while (ServiceNames.isSkipRequest(answer.buffer(), answer.bodyOffset(), answer.bodyLength()));

        final Manifest manifest = Manifest.decode(answer.buffer(), answer.bodyOffset(), answer.bodyLength());
        if (null != manifest && 0 == (answer.userFlag() & Manifest.PASSES_NO_GAP))
        {
            return offset;
        }
        final boolean isOld = null != manifest && manifest.inputs().topics().isEmpty();
        throw new CommandException(ErrorCode.SNAPSHOT_MISSING,
            "the skip has no effect, because the snapshot of service " + names.service() + " at broker " + broker +
            (isOld ? " is of version 0.6 or older, and does not name its inputs" :
            " is damaged, or its inputs are deleted or withheld by the policy"), fix(!isOld));
    }

    private RecordView awaitMessage(final String broker, final Admin admin, final long offset)
    {
        final long startNs = System.nanoTime();
        while (admin.queueOffsets(names.progress(), MANIFEST_QUEUE).maxOffset() <= offset)
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new CommandException(ErrorCode.SERVICE_HOLDS_LOG,
                    "broker " + broker + " has not yet stored the new snapshot of service " + names.service(),
                    "The request stays stored, but passes no damaged snapshot. " + fix(true));
            }
            LockSupport.parkNanos(CHECK_PAUSE_NS);
        }
        final int topicId = admin.describeTopic(names.progress()).topicId();
        return admin.messageAt(admin.locate(topicId, MANIFEST_QUEUE, offset).position()).record();
    }

    private String fix(final boolean mayBeRemovable)
    {
        return (mayBeRemovable ? "If the broker's log names the policy or a full disk, correct that and repeat this " +
            "command. Otherwise restore" : "Restore") + " a backup, or give the state up with 'perigee topics delete " +
            names.progress() + "'.";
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
