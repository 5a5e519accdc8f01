package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.message.PublishRun;
import io.perigee.server.command.message.TargetQueues;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Connects a command to the brokers of the topic that it publishes to. Where keys or queues matter, they come from the
 * route, sorted by name as for a producer's selector, whichever broker answers.
 */
final class PubTarget
{
    private final PerigeeClient perigee;
    private final String topic;
    private final List<BrokerInfo> route;
    private boolean isIdempotent;

    PubTarget(final PerigeeClient perigee, final String topic)
    {
        this.perigee = perigee;
        this.topic = topic;
        try (Admin admin = perigee.admin())
        {
            route = BrokerInfo.onePerName(BrokerAdmins.brokers(admin, topic)).stream()
                .sorted(Comparator.comparing(BrokerInfo::name)).toList();
        }
    }

    /** Let no restart of a single broker fail a message either. */
    PubTarget idempotent()
    {
        isIdempotent = true;
        return this;
    }

    TargetQueues anyBroker()
    {
        return connect("");
    }

    TargetQueues broker(final String name)
    {
        final List<String> names = route.stream().map(BrokerInfo::name).toList();
        if (!names.contains(name))
        {
            throw new CommandException(ErrorCode.NO_BROKER, "broker '" + name + "' does not have topic '" + topic +
                "'", "These brokers have it: " + String.join(", ", names));
        }
        return connect(name);
    }

    /** The first broker of the topic, in whatever state, so that a queue number always means the same queue. */
    TargetQueues firstBroker()
    {
        return connect(withQueues().stream().map(BrokerInfo::name).findFirst().orElse(""));
    }

    /** All brokers of the topic, in whatever state, so that no key moves. Returns when one of them is connected. */
    TargetQueues allBrokers()
    {
        final List<BrokerInfo> brokers = withQueues();
        if (brokers.size() < 2)
        {
            return firstBroker();
        }

        final List<Publisher> publishers = brokers.stream().map((broker) -> open(broker.name())).toList();
        final TargetQueues queues = new TargetQueues(true);
        for (int i = 0; i < brokers.size(); i++)
        {
            final BrokerInfo broker = brokers.get(i);
            queues.add(broker.name(), publishers.get(i), broker.writeQueueCount(),
                broker.isMaster() && Permission.isWritable(broker.permission()));
        }
        final IdleStrategy idleStrategy = new BackoffIdleStrategy();
        final long startNs = System.nanoTime();
        while (null == queues.connected())
        {
            if (System.nanoTime() - startNs > PublishRun.CONNECT_TIMEOUT_NS ||
                publishers.stream().map(Publisher::fault).allMatch(Failures::isRefusal))
            {
                final ErrorCode fault = publishers.get(0).fault();
                final String detail = Failures.isRefusal(fault) ? publishers.get(0).topic().explanation(fault) :
                    ErrorCode.BROKER_AWAY == fault ? brokers.get(0).name() : topic;
                queues.close();
                throw TopicErrors.explain(
                    new PerigeeException(ErrorCode.OK == fault ? ErrorCode.BROKER_UNREACHABLE : fault, detail),
                    perigee, topic);
            }
            idleStrategy.idle(queues.poll());
        }
        return queues;
    }

    private List<BrokerInfo> withQueues()
    {
        return route.stream().filter((broker) -> broker.writeQueueCount() > 0).toList();
    }

    private TargetQueues connect(final String name)
    {
        final Publisher publisher = open(name);
        try
        {
            publisher.awaitConnected(Duration.ofNanos(PublishRun.CONNECT_TIMEOUT_NS));
        }
        catch (final PerigeeException ex)
        {
            publisher.close();
            throw TopicErrors.explain(ex, perigee, topic);
        }
        final TargetQueues queues = new TargetQueues(route.size() > 1);
        queues.add(publisher.broker().name(), publisher, Math.max(1, publisher.topic().queueCount()), true);
        return queues;
    }

    /** For a Raft group the publisher is idempotent, so that a change of the leader fails no message. */
    private Publisher open(final String name)
    {
        return isIdempotent || route.stream().anyMatch((broker) -> 0 != broker.memberId()) ?
            perigee.addIdempotentPublisher(topic, name, 0) : perigee.addPublisher(topic, name, 0);
    }
}
