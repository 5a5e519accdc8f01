package io.perigee.gateway.consume;

import io.perigee.client.MessageLocation;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.message.StoredFormat;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.Delay;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.function.Consumer;
import java.util.function.Function;

import static io.perigee.gateway.consume.Requests.then;

/**
 * Takes back the messages that consumers have failed on.
 */
public final class Retries
{
    /** RocketMQ's default. */
    public static final int MAX_RETRIES = 16;
    /** Of a first retry. The broker does not report the level that it chooses for a later one. */
    static final int FIRST_LEVEL = 3;

    private final Function<Broker, BrokerGroups> brokers;
    private final QueueLocks locks;

    Retries(final Function<Broker, BrokerGroups> brokers, final QueueLocks locks)
    {
        this.brokers = brokers;
        this.locks = locks;
    }

    /**
     * Choose the topic for a copy that a consumer sends to its retry topic itself. An orderly consumer does that after
     * its last attempt, and others when a send-back has failed.
     */
    public void route(final Request request, final IncomingMessage message, final Consumer<IncomingMessage> send)
    {
        message.properties().put(StoredFormat.RECONSUME_TIME, Integer.toString(message.reconsumeTimes()));
        if (!message.topic().startsWith(SystemTopics.RETRY_PREFIX))
        {
            send.accept(message);
            return;
        }

        final String group = message.topic().substring(SystemTopics.RETRY_PREFIX.length());
        final boolean isDead = message.reconsumeTimes() > message.maxReconsumeTimes() || locks.hasLocks(group);
        final String topic = isDead ? SystemTopics.DEAD_LETTER_PREFIX + group : message.topic();
        request.caller().require(Right.GROUPS, group);
        // The copy has the properties of the first delivery, which may have been delayed too.
        message.properties().keySet()
            .removeIf((name) -> name.startsWith("TIMER_DEL") || isDead && "DELAY".equals(name));
        send.accept(message.to(topic, 0));
    }

    void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.CONSUMER_SEND_MSG_BACK, Need.right(Right.GROUPS, "group"), this::sendBack);
    }

    private void sendBack(final Request request)
    {
        final Command command = request.command();
        final BrokerGroups groups = brokers.apply(request.broker());
        final String group = NameChecks.checkGroup(command.text("group"));
        final int maxRetries = command.intValue("maxReconsumeTimes", MAX_RETRIES);
        final int delayLevel =
            groups.retryCounts().level(command.longValue("offset"), command.intValue("delayLevel", 0), maxRetries);
        final int waitLevel = 0 == delayLevel ? FIRST_LEVEL : delayLevel;
        if (delayLevel >= 0)
        {
            request.chargeWaiting(Delay.LEVEL, waitLevel);
        }
        then(request, groups.session().messageAndLengthAt(command.longValue("offset")), (found) ->
            then(request, groups.session().topicName(found.getKey().topicId()), (topic) ->
            {
                if (!request.caller().may(Right.READ, topic))
                {
                    throw new Refusal(ResultCode.NO_PERMISSION, "the user may not read the topic of this message");
                }
                if (delayLevel >= 0)
                {
                    request.chargeWaitingBytes(Delay.LEVEL, waitLevel, found.getValue());
                }
                final MessageLocation message = found.getKey();
                final GroupQueue queue =
                    groups.queue(request.caller().owner(), group, new QueueName(topic, message.queueId()));
                then(request, queue.sendBack(message, delayLevel, maxRetries),
                    (ignored) -> request.reply(Command.success()));
            }));
    }
}
