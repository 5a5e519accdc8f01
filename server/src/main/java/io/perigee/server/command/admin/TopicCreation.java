package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.LastValueInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.util.Map;

import static io.perigee.protocol.Limit.QUEUES_PER_TOPIC;

/** Creates a topic with the same number of queues at each broker. */
public final class TopicCreation
{
    private TopicCreation()
    {
    }

    /**
     * Returns false if all brokers had the topic before, with as many queues.
     *
     * @param isForced whether to create it also where that moves keys, now or when a missing broker gets it.
     */
    public static boolean create(
        final BrokerAdmins brokers, final String name, final int queues, final boolean isForced)
    {
        // Checked first, so that a topic does not get different numbers of queues.
        final Map<String, Integer> known = brokers.request((admin) -> queueCount(admin, name));
        known.forEach((broker, count) -> checkQueueCount(brokers, broker, name, count, queues));
        if (known.containsValue(0) && !isForced)
        {
            brokers.checkNoneMissing("topic '" + name + "' was not created without --force");
        }
        brokers.request((admin) -> create(admin, name, queues, isForced));
        if (known.containsValue(0) && known.containsValue(queues))
        {
            copyLastValueLimits(brokers, name);
        }
        brokers.checkAllAnswered("topic '" + name + "' was created");
        return known.containsValue(0);
    }

    /** Otherwise the values that a further broker accepts would be in no snapshot. */
    private static void copyLastValueLimits(final BrokerAdmins brokers, final String name)
    {
        final Map<String, LastValueInfo> limits = brokers.request((admin) -> admin.describeLastValues(name));
        limits.values().stream().filter((kept) -> kept.maxKeys() > 0).findFirst().ifPresent((kept) ->
            brokers.requestNamed((broker, admin) -> limits.get(broker).maxKeys() > 0 ?
            kept : admin.keepLastValues(name, kept.maxKeys(), kept.maxLengthBytes())));
    }

    /** Number of queues, 0 if there is no such topic. Also 0 if it is hidden: the creation names the missing right. */
    private static int queueCount(final Admin admin, final String name)
    {
        try
        {
            return admin.describeTopic(name).queueCount();
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.TOPIC_NOT_FOUND != ex.code() && ErrorCode.ACCESS_DENIED != ex.code())
            {
                throw ex;
            }
            return 0;
        }
    }

    private static void checkQueueCount(
        final BrokerAdmins brokers, final String broker, final String name, final int known, final int queues)
    {
        if (0 != known && queues != known)
        {
            throw new CommandException(ErrorCode.TOPIC_EXISTS, "topic '" + name + "' exists with " + known +
                " queues" + (brokers.areSeveral() ? " at broker " + broker : "") + ", not " + queues);
        }
    }

    private static TopicInfo create(final Admin admin, final String name, final int queues, final boolean isForced)
    {
        try
        {
            return isForced ? admin.forceCreateTopic(name, queues) : admin.createTopic(name, queues);
        }
        catch (final PerigeeException ex)
        {
            final String limit = ex.getMessage().contains(QUEUES_PER_TOPIC.setting()) ? "; " + ex.getMessage() : "";
            throw ErrorCode.QUEUE_COUNT_INVALID != ex.code() ? ex :
                new CommandException(ex.code(), "topic '" + name + "' cannot have " + queues + " queues" + limit);
        }
    }
}
