package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.Service;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The unchanging parts of an instance.
 *
 * @param context     of its client.
 * @param names       of its own topics.
 * @param inputs      as the application has selected them, with their first start.
 * @param service     of the application.
 * @param subscribers opens one.
 * @param guard       names the running call of the service, for the report of one that does not return.
 */
public record ServiceSetup(
    ClientContext context,
    ServiceNames names,
    Subscription inputs,
    Service service,
    Function<Subscription, Subscriber> subscribers,
    CallGuard guard)
{
    private static final int MAX_NAME_LENGTH = 64;
    /** The ticks take one topic of the subscription. */
    private static final int MAX_INPUT_TOPICS = FilterLimits.MAX_LOG_ORDER_TOPICS - 1;

    public ServiceSetup
    {
        Objects.requireNonNull(service, "the service is null");
        if (null == names.service() || !names.service().matches("[\\w-]{1," + MAX_NAME_LENGTH + "}"))
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "the name of a service has 1 to " +
                MAX_NAME_LENGTH + " letters, digits, '-' and '_', and cannot be '" + names.service() + "'");
        }
        if (inputs.topics().size() > MAX_INPUT_TOPICS)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "service '" + names.service() + "' has " +
                inputs.topics().size() + " input topics: name at most " + MAX_INPUT_TOPICS);
        }
        for (final TopicFilter topic : inputs.topics())
        {
            if (List.of(names.progress(), names.snapshots(), names.ticks()).contains(topic.name()))
            {
                throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "service '" + names.service() +
                    "' writes " + topic.name() + " itself: remove that topic from its inputs");
            }
        }
        // Refuses the options that log order cannot have. Nothing is sent before a poll.
        subscribers.apply(inputs.inLogOrder()).closeNow();
    }

    public ServiceSetup(
        final ClientContext context,
        final ServiceNames names,
        final Subscription inputs,
        final Service service,
        final Function<Subscription, Subscriber> subscribers)
    {
        this(context, names, inputs, service, subscribers, new CallGuard(context.monitor()));
    }

    Subscriber subscribe(final Subscription subscription)
    {
        return subscribers.apply(subscription);
    }

    /** The inputs without their start. */
    Subscription selection(final String broker)
    {
        final Subscription copy = new Subscription().broker(broker).creditBytes(inputs.creditBytes());
        for (final TopicFilter topic : inputs.topics())
        {
            copy.topic(topic.name());
            Arrays.stream(topic.queueIds()).forEach(copy::queue);
            topic.tags().forEach(copy.topics().get(copy.topics().size() - 1)::tag);
        }
        return copy.inLogOrder();
    }

    /** The inputs and ticks of a new service. The topic of the ticks may be newer than a bookmark. */
    Subscription firstInputs(final String broker)
    {
        final Subscription all = selection(broker).topic(names.ticks());
        if (null != inputs.bookmark())
        {
            return all.from(inputs.bookmark().forAnyTopics());
        }
        return inputs.topics().stream().anyMatch((topic) -> TopicFilter.LATEST == topic.startOffset()) ?
            all.fromLatest() : all;
    }

    /** The inputs and ticks, for the broker that keeps them with a snapshot. The subscriber must know their ids. */
    Manifest.Inputs manifestInputs(final Subscriber subscriber)
    {
        return new Manifest.Inputs(0, false, selection(inputs.broker()).topic(names.ticks()).topics().stream()
            .map((topic) -> new Manifest.Topic(subscriber.topicId(topic.name()),
            Arrays.stream(topic.queueIds()).boxed().toList(), topic.tags().stream().map(String::hashCode).toList()))
            .toList());
    }

    /** Equal for the same input topics in any order. */
    int topicsHash()
    {
        return inputs.topics().stream().map(TopicFilter::name).sorted().toList().hashCode();
    }

    PerigeeException failure(final ErrorCode code, final String detail, final Throwable cause)
    {
        return new PerigeeException(code, "service '" + names.service() + "' " + detail, cause);
    }
}
