package io.perigee.client.internal.shared.warmup;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.transport.BrokerAddress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of publishers and subscribers that a client has opened, as far as they run different code, and their
 * places. A warm-up opens one of each kind. Thread-safe.
 */
public final class OpenedKinds
{
    /** Each takes a query of a NameServer. */
    private static final int MAX_PLACES = 16;
    /** No query starts later in a warm-up. */
    private static final Duration LOOKUP_TIME = Duration.ofSeconds(1);

    private final Set<Place> places = new CopyOnWriteArraySet<>();
    private final Set<Boolean> publishers = new CopyOnWriteArraySet<>();
    private final Set<Reading> subscribers = new CopyOnWriteArraySet<>();

    private record Place(String topic, String broker)
    {
    }

    private record Reading(boolean isInLogOrder, boolean asksForWindow, boolean takesWindow, Selection selection)
    {
        Subscription scratch(final PolledTraffic traffic)
        {
            final Subscription subscription = switch (selection)
            {
                case ALL -> traffic.all();
                case FILTER -> traffic.byTag();
                case KEYS -> traffic.byKey();
            };
            if (asksForWindow || !takesWindow)
            {
                subscription.directRead(asksForWindow);
            }
            return isInLogOrder ? subscription.inLogOrder() : subscription;
        }
    }

    private enum Selection
    {
        ALL, FILTER, KEYS
    }

    public void onPublisher(final String topic, final String broker, final boolean isIdempotent)
    {
        addPlace(topic, broker);
        publishers.add(isIdempotent);
    }

    public void onSubscriber(final Subscription subscription)
    {
        for (final TopicFilter topic : subscription.topics())
        {
            addPlace(topic.name(), subscription.broker());
            final Selection filter = topic.tags().isEmpty() && topic.sql().isEmpty() ? Selection.ALL : Selection.FILTER;
            subscribers.add(new Reading(subscription.isInLogOrder(), subscription.directRead(),
                subscription.allowsDirectRead(), topic.hasKeys() ? Selection.KEYS : filter));
        }
    }

    /** For each kind of publisher, whether it is idempotent. Subscribers need one too. */
    public List<Boolean> publishers()
    {
        return publishers.isEmpty() ? List.of(false) : List.copyOf(publishers);
    }

    /**
     * The scratch subscriptions. They have no group, whose offsets would outlast a killed process. A client that has
     * opened nothing gets a plain one.
     */
    public List<Subscription> subscriptions(final PolledTraffic traffic)
    {
        final Set<Reading> kinds = new LinkedHashSet<>(subscribers);
        if (places.isEmpty())
        {
            kinds.add(new Reading(false, false, true, Selection.ALL));
        }
        // A subscriber with a small share of the log reads as a filtered one does.
        if (!kinds.isEmpty())
        {
            kinds.add(new Reading(false, false, true, Selection.FILTER));
        }
        return kinds.stream().map((kind) -> kind.scratch(traffic)).toList();
    }

    /** The brokers in use on this host, and those on others; no list is empty. If none is known, all count as used. */
    public List<List<String>> brokers(final Admin admin, final Predicate<BrokerAddress> isLocal, final WarmUpTime time)
    {
        final List<BrokerInfo> all = admin.timeout(time.remaining()).brokers();
        final List<BrokerInfo> used = new ArrayList<>();
        for (final Place place : places)
        {
            if (!place.broker.isEmpty())
            {
                all.stream().filter((broker) -> place.broker.equals(broker.name())).forEach(used::add);
            }
            else if (all.size() > 1 && time.elapsed().compareTo(LOOKUP_TIME) < 0)
            {
                used.addAll(brokersOf(admin, place.topic));
            }
        }

        final Map<Boolean, List<String>> byLocality = (used.isEmpty() ? all : used).stream()
            .filter(BrokerInfo::isMaster).collect(Collectors.partitioningBy((broker) -> isLocal.test(broker.address()),
            Collectors.mapping(BrokerInfo::name, Collectors.toList())));
        return Stream.of(byLocality.get(true), byLocality.get(false)).filter((names) -> !names.isEmpty()).toList();
    }

    /** A topic may be created later, or have a broker that is away. */
    private static List<BrokerInfo> brokersOf(final Admin admin, final String topic)
    {
        try
        {
            return admin.timeout(LOOKUP_TIME.dividedBy(2)).brokers(topic);
        }
        catch (final PerigeeException ignored)
        {
            return List.of();
        }
    }

    private void addPlace(final String topic, final String broker)
    {
        if (places.size() < MAX_PLACES)
        {
            places.add(new Place(topic, broker));
        }
    }
}
