package io.perigee.server.command;

import io.perigee.client.AckHandler;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.RecallHandle;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.message.TargetQueues;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.concurrent.Callable;

/**
 * {@code perigee recall}: recalls a delayed message.
 */
@Command(name = "recall", description = "Recall a delayed message, so that it is never delivered.")
final class RecallCommand implements Callable<Integer>, AckHandler
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Parameters(
        index = "0", paramLabel = "HANDLE", description = "Recall handle of the message, from 'pub' or a SendResult.")
    private String text;

    private ErrorCode result = ErrorCode.OUTCOME_UNKNOWN;

    RecallCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        final RecallHandle handle = RecallHandle.decode(text);
        if (null == handle)
        {
            throw new CommandException(ErrorCode.RECALL_INVALID, "the recall handle is not valid",
                "Copy the whole handle that 'pub' has printed, or that of SendResult.getRecallHandle().");
        }

        try (PerigeeClient perigee = client.connect();
            TargetQueues queues = new PubTarget(perigee, handle.topic()).broker(handle.brokerName()))
        {
            recall(queues.connected(), handle);
        }
        if (ErrorCode.OK != result)
        {
            throw new CommandException(result, result.sentence());
        }

        terminal.out().println(client.isJson() ?
            new JsonText().beginObject()
                .field("topic", handle.topic()).field("broker", handle.brokerName()).field("recalled", true)
                .endObject() :
            "recalled a message of " + handle.topic());

        return ExitCode.OK;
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
        result = ErrorCode.of(status);
    }

    private void recall(final Publisher publisher, final RecallHandle handle)
    {
        final long sequence = publisher.ackHandler(this).recall(handle.dueTime(), handle.position());
        if (sequence > 0)
        {
            publisher.awaitAnswers(Admin.TIMEOUT_DEFAULT);
        }
        else
        {
            result = OfferResults.codeOf(sequence, publisher.topic());
        }
    }
}
