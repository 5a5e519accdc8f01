package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.ShellWord;

import java.time.Duration;

/**
 * Errors about topics and queues, with hints.
 */
final class TopicErrors
{
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(1);

    private TopicErrors()
    {
    }

    static RuntimeException explain(final PerigeeException failure, final PerigeeClient client, final String topic)
    {
        if (ErrorCode.TOPIC_NOT_FOUND != failure.code())
        {
            return failure;
        }

        if (!Names.isTopic(topic))
        {
            return new CommandException(ErrorCode.TOPIC_NAME_INVALID, "'" + topic + "' is not a valid topic name");
        }

        final String similar = similarTopic(client, topic);
        return new CommandException(
            ErrorCode.TOPIC_NOT_FOUND,
            "topic '" + topic + "' does not exist." + (null == similar ? "" : "  Did you mean '" + similar + "'?"),
            "Create it:  " + Terminal.COMMAND + " topics create " + ShellWord.of(topic),
            failure);
    }

    static CommandException noSuchQueue(final String topic, final int queueId, final int queueCount)
    {
        return new CommandException(ErrorCode.QUEUE_NOT_FOUND, "topic '" + topic + "' has no queue " + queueId,
            1 == queueCount ? "Use queue 0." : "Use a queue from 0 to " + (queueCount - 1) + ".");
    }

    private static String similarTopic(final PerigeeClient client, final String topic)
    {
        try (Admin any = client.admin().timeout(LIST_TIMEOUT);
            Admin admin = client.admin(any.replicas("").stream().map(BrokerInfo::name).findFirst().orElse(""))
                .timeout(LIST_TIMEOUT))
        {
            return SimilarNames.closest(topic, admin.listTopics().stream().map(TopicInfo::name).toList());
        }
        catch (final PerigeeException ignore)
        {
            // The suggestion is optional.
            return null;
        }
    }
}
