package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.KeyBroker;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import static java.util.Comparator.comparing;

/**
 * Finds the last value of a key among the brokers of its topic. Only the broker of the key must answer, unless the
 * senders choose the broker. If it has no value, another broker may have one from such a sender.
 */
public final class LastValueLookup
{
    private static final Set<ErrorCode> OUTAGES =
        Set.of(ErrorCode.BROKER_UNREACHABLE, ErrorCode.BROKER_AWAY, ErrorCode.NO_BROKER);

    private LastValueLookup()
    {
    }

    /**
     * @param route   of the topic, with the brokers that are away.
     * @param valueAt queries the broker of a name; null if it has no value.
     */
    public static StoredMessage find(
        final ClientContext context,
        final String topic,
        final String key,
        final List<BrokerInfo> route,
        final Function<String, StoredMessage> valueAt)
    {
        final KeyRoute keys = new KeyRoute(topic, route.stream().sorted(comparing(BrokerInfo::name)).toList());
        if (keys.isEmpty() || KeyBroker.NAMED == context.get(ClientContext.KEY_BROKER))
        {
            return newest(route.stream().map(BrokerInfo::name).map(valueAt));
        }

        final String home = keys.queueOf(key).broker();
        final StoredMessage value = valueAt.apply(home);
        return null != value ? value : newest(route.stream()
            .filter((broker) -> !broker.isAway() && !home.equals(broker.name()))
            .map((broker) -> unlessDown(broker.name(), valueAt)));
    }

    private static StoredMessage unlessDown(final String broker, final Function<String, StoredMessage> valueAt)
    {
        try
        {
            return valueAt.apply(broker);
        }
        catch (final PerigeeException ex)
        {
            if (!OUTAGES.contains(ex.code()))
            {
                throw ex;
            }
            return null;
        }
    }

    private static StoredMessage newest(final Stream<StoredMessage> values)
    {
        return values.filter(Objects::nonNull)
            .max(comparing((value) -> value.record().storeTimestampMs())).orElse(null);
    }
}
