package io.perigee.broker.connection;

import io.perigee.protocol.ClientName;
import io.perigee.protocol.ClientRow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/** The rows that gateways have reported of their clients. They end with the session that has reported them. */
final class GatewayRows
{
    /** Above the key of any session. */
    private static final long FIRST_KEY = 1L << 62;

    private final NavigableMap<Long, Entry> rows = new TreeMap<>();

    /** By the key of a gateway's session: the key in the list for each of the gateway's own keys. */
    private final Map<Long, Map<Long, Long>> keys = new TreeMap<>();

    /** The keys of the rows whose gateways have yet to get the order to disconnect. */
    private final Set<Long> disconnected = new TreeSet<>();

    private final LongPredicate isOpen;
    private long nextKey = FIRST_KEY;

    /**
     * A row in the list.
     *
     * @param key  in the list.
     * @param row  with the key of its gateway.
     * @param keys of all rows of that gateway.
     */
    record Entry(long key, ClientRow row, Map<Long, Long> keys)
    {
    }

    /** @param isOpen tests the key of a session. */
    GatewayRows(final LongPredicate isOpen)
    {
        this.isOpen = isOpen;
    }

    Collection<Entry> after(final long key)
    {
        removeEnded();
        return rows.tailMap(key, false).values();
    }

    /** The rows of the connection that starts with an entry; none if that has only further names. */
    List<ClientRow> connection(final Entry first)
    {
        final List<ClientRow> all = new ArrayList<>();
        Entry entry = first;
        while (null != entry && entry.row.connections() == (all.isEmpty() ? 1 : 0))
        {
            all.add(entry.row);
            final Long next = first.keys.get(entry.row.key() + 1);
            entry = null == next ? null : rows.get(next);
        }
        return all;
    }

    /** Add, replace and remove rows. Returns false if there was no room for a new one; the others are applied. */
    boolean apply(final long sessionKey, final List<ClientRow> changes)
    {
        removeEnded();
        final Map<Long, Long> own = keys.computeIfAbsent(sessionKey, (key) -> new TreeMap<>());
        boolean hasRoom = true;
        for (final ClientRow row : changes)
        {
            if (ClientRow.REMOVED == row.connections())
            {
                remove(own.remove(row.key()));
            }
            else if (own.containsKey(row.key()) || rows.size() < ClientRow.MAX_GATEWAY_ROWS)
            {
                final long key = own.computeIfAbsent(row.key(), (absent) -> nextKey++);
                rows.put(key, new Entry(key, behindGateway(row), own));
            }
            else
            {
                hasRoom = false;
            }
        }
        return hasRoom;
    }

    /** Returns false if the client has no row. */
    boolean disconnect(final ClientName client)
    {
        boolean isFound = false;
        for (final Entry entry : after(0))
        {
            if (client.equals(entry.row.client()))
            {
                disconnected.add(entry.key);
                isFound = true;
            }
        }
        return isFound;
    }

    /** Take the rows that a gateway must disconnect, as far as they fit one frame. */
    List<ClientRow> takeDisconnected(final long sessionKey)
    {
        final Map<Long, Long> own = keys.getOrDefault(sessionKey, Map.of());
        final List<ClientRow> due = new ArrayList<>();
        for (final Long key : disconnected)
        {
            if (own == rows.get(key).keys)
            {
                due.add(rows.get(key).row);
            }
        }
        final List<ClientRow> taken = ClientRow.firstFrame(due);
        taken.forEach((row) -> disconnected.remove(own.get(row.key())));

        return taken;
    }

    /** A reported row must not look like a session, whose user the broker has verified. */
    private static ClientRow behindGateway(final ClientRow row)
    {
        final ClientRow.Link link = row.link();
        return new ClientRow(row.key(), row.client(),
            new ClientRow.Link(link.address(), link.version(), ClientRow.GATEWAY, link.connectedMs()),
            Integer.signum(row.connections()), row.traffic(), row.names());
    }

    private void removeEnded()
    {
        for (final Long sessionKey : List.copyOf(keys.keySet()))
        {
            if (!isOpen.test(sessionKey))
            {
                keys.remove(sessionKey).values().forEach(this::remove);
            }
        }
    }

    private void remove(final Long key)
    {
        if (null != key)
        {
            rows.remove(key);
            disconnected.remove(key);
        }
    }
}
