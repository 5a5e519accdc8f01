package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Bookmark;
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
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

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
            checkStart(names, inputs, topic);
        }
        // Refuses the options that log order cannot have. Nothing is sent before a poll.
        final Subscription checked = select(inputs, inputs.broker(), inputs.topics()).inLogOrder()
            .returnsCredit(inputs.returnsCredit()).commitsDelivered(inputs.commitsDelivered());
        subscribers.apply(inputs.hasGroup() ? checked.group(inputs.group()) : checked).closeNow();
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
        return select(inputs, broker, inputs.topics()).inLogOrder();
    }

    /** The topics whose last values are the first inputs, without a start; null if there are none. */
    Subscription valueSelection(final String broker)
    {
        final List<TopicFilter> topics = inputs.topics().stream().filter(TopicFilter::readsLastValues).toList();
        return topics.isEmpty() ? null : select(inputs, broker, topics).decompress(false);
    }

    /** The names of the input topics, in the order of a manifest. */
    List<String> topicNames()
    {
        return inputs.topics().stream().map(TopicFilter::name).sorted().toList();
    }

    /**
     * The inputs and ticks of a new service. The topic of the ticks may be newer than a bookmark.
     *
     * @param start null unless the inputs follow a bookmark or last values.
     */
    Subscription firstInputs(final String broker, final Bookmark start)
    {
        final Subscription all = selection(broker).topic(names.ticks());
        if (null != start)
        {
            return all.from(start.forAnyTopics());
        }
        return inputs.topics().stream().anyMatch((topic) -> TopicFilter.LATEST == topic.startOffset()) ?
            all.fromLatest() : all;
    }

    /** The inputs and ticks, for the broker that keeps them with a snapshot. The subscriber must know their ids. */
    Manifest.Inputs manifestInputs(final Subscriber subscriber)
    {
        return new Manifest.Inputs(0, false, Stream.concat(
            inputs.topics().stream().sorted(Comparator.comparing(TopicFilter::name)),
            Stream.of(new TopicFilter(names.ticks())))
            .map((topic) -> new Manifest.Topic(subscriber.topicId(topic.name()),
            Arrays.stream(topic.queueIds()).boxed().toList(), topic.tags().stream().map(String::hashCode).toList()))
            .toList());
    }

    /** Equal for the same input topics in any order. */
    int topicsHash()
    {
        return topicNames().hashCode();
    }

    PerigeeException failure(final ErrorCode code, final String detail, final Throwable cause)
    {
        return new PerigeeException(code, "service '" + names.service() + "' " + detail, cause);
    }

    private static Subscription select(final Subscription inputs, final String broker, final List<TopicFilter> topics)
    {
        final Subscription copy = new Subscription().broker(broker).creditBytes(inputs.creditBytes());
        for (final TopicFilter topic : topics)
        {
            copy.topic(topic.name()).topics().getLast().selectLike(topic);
        }

        return copy;
    }

    private static void checkStart(final ServiceNames names, final Subscription inputs, final TopicFilter topic)
    {
        final boolean hasValues = inputs.topics().stream().anyMatch(TopicFilter::readsLastValues);
        refuseIf(names, inputs.period().hasEnd() || null != inputs.pace(), "has neither an end nor a speed");
        refuseIf(names, !topic.readsLastValues() && topic.startOffset() >= 0 || topic.hasStartTimestamp(),
            "cannot start at an offset or a time: start at a bookmark, or at the earliest or latest message");
        refuseIf(names, topic.conflationCreditBytes() > 0,
            "cannot conflate, because its instances would get different inputs: call fromLastValues()");
        refuseIf(names, hasValues && null != inputs.bookmark(), "starts from last values or at a bookmark, not both");
        refuseIf(names, hasValues && !topic.readsLastValues() && TopicFilter.LATEST != topic.startOffset(),
            "starts from last values, and so cannot get the earlier messages of '" + topic.name() +
            "': call fromLatest() for that topic");
    }

    private static void refuseIf(final ServiceNames names, final boolean isRefused, final String text)
    {
        if (isRefused)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "service '" + names.service() + "' " + text);
        }
    }
}
