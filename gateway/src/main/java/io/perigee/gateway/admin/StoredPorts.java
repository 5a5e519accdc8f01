package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.cluster.PortIndexes;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;
import io.perigee.gateway.session.Futures;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Keeps a port from ever serving another broker: an offset id, and a request of an old client, name their broker only
 * by its port. Each broker stores the indexes of all brokers in its {@link SettingsTable}, also those of removed ones.
 * A new broker gets the index after the highest one.
 */
public final class StoredPorts implements PortIndexes
{
    private static final long READ_RETRY_MS = 500;
    private static final long WRITE_RETRY_MS = 10_000;

    private final Map<String, Integer> indexByName = new HashMap<>();
    /** By broker: how many indexes its last write has had. */
    private final Map<String, Integer> storedCounts = new HashMap<>();
    private final Set<String> writing = new HashSet<>();
    private final List<Runnable> waiters = new ArrayList<>();
    private final Loop loop;
    private final PerigeeClient client;
    private final Reports failures;

    /** @param listed brokers, which get the first indexes whatever is stored. */
    public StoredPorts(final Loop loop, final PerigeeClient client, final List<String> listed)
    {
        this.loop = loop;
        this.client = client;
        failures = new Reports(loop);
        listed.forEach((name) -> indexByName.putIfAbsent(name, listed.indexOf(name)));
    }

    @Override
    public int indexOf(final String brokerName)
    {
        return indexByName.getOrDefault(brokerName, NONE);
    }

    @Override
    public void assign(final List<BrokerInfo> brokers, final Runnable onDone)
    {
        if (waiters.isEmpty() && unknown(brokers, indexByName).isEmpty())
        {
            store(brokers);
            onDone.run();
            return;
        }

        waiters.add(onDone);
        if (1 == waiters.size())
        {
            final Map<String, Map<String, SettingsTable.Row>> copies = new HashMap<>();
            read(brokers, copies).thenRun(() -> loop.execute(() -> decide(brokers, copies)));
        }
    }

    /** Completes when each broker has answered or failed, or the copies so far have each broker. */
    private CompletableFuture<?> read(
        final List<BrokerInfo> brokers, final Map<String, Map<String, SettingsTable.Row>> copies)
    {
        final CompletableFuture<Void> enough = new CompletableFuture<>();
        final CompletableFuture<?>[] reads = brokers.stream().filter((broker) -> !broker.isAway()).map((broker) ->
            call(broker.name(), "read", (table, admin) -> table.refresh(admin).ports()).thenAccept((rows) ->
            {
                copies.put(broker.name(), rows);
                if (unknown(brokers, merge(copies)).isEmpty())
                {
                    enough.complete(null);
                }
            })).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(reads).whenComplete((ignored, failure) -> enough.complete(null));

        return enough;
    }

    /** The newest row counts, because a broker misses the changes while it is away. */
    private Map<String, Integer> merge(final Map<String, Map<String, SettingsTable.Row>> copies)
    {
        final Map<String, Integer> merged = new HashMap<>(indexByName);
        copies.values().stream().flatMap((rows) -> rows.entrySet().stream())
            .filter((row) -> row.getValue().value().matches("\\d{1,5}"))
            .sorted(Comparator.comparingLong((row) -> -row.getValue().writtenMs()))
            .forEach((row) ->
            {
                final Integer index = Integer.valueOf(row.getValue().value());
                if (!merged.containsValue(index))
                {
                    merged.putIfAbsent(row.getKey(), index);
                }
            });

        return merged;
    }

    private void decide(final List<BrokerInfo> brokers, final Map<String, Map<String, SettingsTable.Row>> copies)
    {
        final Map<String, Integer> decided = merge(copies);
        final List<String> added = unknown(brokers, decided);
        if (!added.isEmpty() && copies.isEmpty())
        {
            failures.add("", "serving no new broker until one answers with the stored ports: start one of " + added);
            loop.after(READ_RETRY_MS, this::finish);
            return;
        }

        int next = 1 + decided.values().stream().max(Integer::compare).orElse(NONE);
        if (!copies.keySet().containsAll(added))
        {
            // A broker that has not answered may have the only copy, with the next indexes in any order.
            next += added.size();
            loop.notice("leaving out the next " + added.size() + " ports for brokers: not all of " + added +
                " have answered, and a former gateway may have given them those ports");
        }
        for (final String name : added)
        {
            decided.put(name, next++);
        }
        indexByName.putAll(decided);

        // Clients get a new port only after its writes have ended. A failed write is repeated at a later assignment.
        store(brokers.stream().filter((broker) -> !added.isEmpty() && copies.containsKey(broker.name())).toList())
            .whenComplete((ignored, failure) -> finish());
    }

    private void finish()
    {
        waiters.forEach(loop::execute);
        waiters.clear();
    }

    private CompletableFuture<?> store(final List<BrokerInfo> brokers)
    {
        final List<CompletableFuture<?>> writes = new ArrayList<>();
        for (final BrokerInfo broker : brokers)
        {
            if (broker.isAway())
            {
                // It may return with another log.
                storedCounts.remove(broker.name());
            }
            else if (storedCounts.getOrDefault(broker.name(), 0) < indexByName.size() && writing.add(broker.name()))
            {
                writes.add(write(broker.name()));
            }
        }

        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> write(final String broker)
    {
        final SettingsTable.Change[] changes = indexByName.keySet().stream()
            .map((name) -> SettingsTable.portOf(name, indexOf(name))).toArray(SettingsTable.Change[]::new);

        return call(broker, "store", (table, admin) ->
        {
            // After the check has created the topic, the table need not wait for its route to read it.
            table.check(admin, SettingsTable.NO_USER, changes);
            return table.put(admin, SettingsTable.NO_USER, changes);
        }).whenComplete((ignored, failure) ->
        {
            storedCounts.put(broker, null == failure ? changes.length : 0);
            loop.after(null == failure ? 0 : WRITE_RETRY_MS, () -> writing.remove(broker));
        });
    }

    /** Makes a blocking call on a worker, and completes on the loop. */
    private <T> CompletableFuture<T> call(
        final String broker, final String action, final BiFunction<SettingsTable, Admin, T> call)
    {
        final CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture.completedFuture(new SettingsTable(client, broker)).thenApplyAsync((table) ->
        {
            try (Admin admin = client.admin(broker))
            {
                return call.apply(table, admin);
            }
        }, loop.workers()).whenComplete((value, failure) -> loop.execute(() ->
        {
            if (null == failure)
            {
                result.complete(value);
                return;
            }
            failures.add(action + ' ' + broker + ' ' + Futures.code(failure),
                "cannot " + action + " the ports of the brokers at " + broker + ": " + explain(failure));
            result.completeExceptionally(failure);
        }));

        return result;
    }

    private static String explain(final Throwable failure)
    {
        final RuntimeException cause = Futures.cause(failure);

        return cause instanceof final PerigeeException error ? error.describe() : cause.getMessage();
    }

    private static List<String> unknown(final List<BrokerInfo> brokers, final Map<String, Integer> indexes)
    {
        return brokers.stream().map(BrokerInfo::name).filter((name) -> !indexes.containsKey(name)).toList();
    }
}
