package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.PerigeeClient;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.journal.record.RecordView;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.MessageSearch;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.command.print.QueryResultTable;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.JsonText;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * One request for messages of a topic: those with keys or an id, or a page of a {@link QueueBrowse}. Each parameter
 * applies, or the request is refused. A result that a bound has cut says so.
 */
final class MessagePage
{
    private static final int COUNT_DEFAULT = 25;
    private static final int MAX_COUNT = 200;
    private static final int MAX_SEARCHED_KEYS = 4;
    /** For the bodies of all messages of a page together, and again for their keys and properties. */
    private static final int BODY_BYTES = 256 * 1024;
    /** The console may share its heap with a broker. */
    private static final int MAX_RESTORED_BYTES = 4 * 1024 * 1024;
    private static final int DECODED_CHARACTERS_PER_BYTE = 4;

    final String topic;
    final int count;
    /** -1 for all queues. */
    final int queueId;

    private final PerigeeClient client;
    private final SbeSchemas schemas;
    private final Query query;
    /** A message must have all of them. */
    private final List<String> keys;
    private final Set<String> bounds = new LinkedHashSet<>();

    MessagePage(final PerigeeClient client, final SbeSchemas schemas, final Query query)
    {
        query.checkApart("id", "sql", "offset", "time", "before", "older", "newer", "after");
        query.checkApart("key", "sql", "offset", "before", "older", "newer");
        this.client = client;
        this.schemas = schemas;
        this.query = query;
        topic = query.text("topic");
        count = (int)query.number("count", COUNT_DEFAULT, 1, MAX_COUNT);
        queueId = (int)query.number("queue", -1, 0, Integer.MAX_VALUE);
        keys = query.has("key") ? List.of(query.text("key").split(" +")) : List.of();
    }

    String json(final BrokerAdmins brokers)
    {
        if (query.has("broker"))
        {
            brokers.retain(query.text("broker"));
        }

        final JsonText json = new JsonText().beginObject();
        final List<String> messages;
        if (query.has("id") || query.has("key"))
        {
            json.field("stored", null);
            messages = (query.has("id") ? byId(brokers) : byKeys(brokers, json)).stream().map(this::json).toList();
        }
        else
        {
            messages = new QueueBrowse(client, query, this).read(brokers, json);
        }
        json.field("bounds", bounds).name("messages").beginArray();
        messages.forEach(json::raw);

        return json.endArray().endObject().toString();
    }

    void bound(final String sentence)
    {
        bounds.add(sentence);
    }

    private boolean matches(final StoredMessage message)
    {
        return keys.stream().allMatch(message::hasKey) && (queueId < 0 || queueId == message.record().queueId()) &&
            (!query.has("tag") || TagFilter.ofExpressions(List.of(query.text("tag"))).accepts(message.record()));
    }

    private List<StoredMessage> byId(final BrokerAdmins brokers)
    {
        final List<StoredMessage> found =
            MessageSearch.byId(brokers, topic, query.text("id")).stream().filter(this::matches).toList();
        if (found.size() > count)
        {
            bound("Further messages have this id: raise the count.");
        }
        return found.stream().limit(count).toList();
    }

    private List<StoredMessage> byKeys(final BrokerAdmins brokers, final JsonText json)
    {
        final TimeCursor after =
            TimeCursor.of(query, -(query.has("time") ? query.time("time").toEpochMilli() : Long.MAX_VALUE));
        final TreeMap<TimeCursor, StoredMessage> rows = new TreeMap<>();
        final List<TimeCursor> stops = new ArrayList<>();
        brokers.request((admin) -> byRarestKey(admin, -after.timeMs())).values().forEach((found) ->
        {
            found.messages().stream().filter(this::matches).forEach((message) -> rows.put(place(message), message));
            if (!isWhole(found))
            {
                stops.add(found.messages().stream().map(MessagePage::place).max(TimeCursor::compareTo).orElse(null));
            }
        });

        // A search that has stopped before its first message has no place at which to go on.
        final boolean isStuck = stops.removeIf(Objects::isNull);
        final TimeCursor.Page<StoredMessage> page = after.page(rows, stops, count);
        if (page.isCrowded())
        {
            bound("Further messages of one millisecond have this key, and are left out: search by time without it.");
        }
        if (isStuck || null != page.next())
        {
            bound("There may be older messages with this key" + (isStuck ? ": search up to an earlier time." : "."));
        }
        json.field("after", Objects.toString(page.next(), null));
        return page.rows();
    }

    /** A broker searches for one key. The result that reaches furthest back has the most messages with all keys. */
    private FoundMessages byRarestKey(final Admin admin, final long endMs)
    {
        FoundMessages best = null;
        for (int i = 0; i < Math.min(keys.size(), MAX_SEARCHED_KEYS) && (null == best || !isWhole(best)); i++)
        {
            final FoundMessages found = admin.queryMessage(topic, keys.get(i), Admin.MAX_FOUND, Long.MIN_VALUE, endMs);
            best = null == best || isWhole(found) || oldestPosition(found) < oldestPosition(best) ? found : best;
        }
        return best;
    }

    private static boolean isWhole(final FoundMessages found)
    {
        return !found.isCut() && found.messages().size() < Admin.MAX_FOUND;
    }

    private static long oldestPosition(final FoundMessages found)
    {
        return found.messages().stream().mapToLong((it) -> it.record().position()).min().orElse(Long.MAX_VALUE);
    }

    private static TimeCursor place(final StoredMessage message)
    {
        final RecordView record = message.record();
        return new TimeCursor(-record.storeTimestampMs(), message.broker().name(), -record.position());
    }

    String json(final StoredMessage message)
    {
        final RecordView record = message.record();
        final byte[] body = MessageText.bodyBytes(record, MAX_RESTORED_BYTES);
        final int maxLength = BODY_BYTES / count;
        final JsonText json =
            MessageText.addOrigin(new JsonText().beginObject(), topic, message.broker().name(), record);
        if (record.keysLength() + record.propertiesLength() <= maxLength)
        {
            MessageText.addAttributes(json, record);
        }
        else
        {
            json.field("key", "").field("tag", "").field("lacksProperties", true);
            bounds.add("Keys and properties of more than " + maxLength + " bytes are left out of the list.");
        }

        return json.field("position", record.position())
            .field("id", QueryResultTable.id(message))
            .field("length", body.length)
            .field("bodyBase64",
                Base64.getEncoder().encodeToString(Arrays.copyOf(body, Math.min(body.length, maxLength))))
            .field("sbe", schemas.decode(body, DECODED_CHARACTERS_PER_BYTE * maxLength))
            .endObject().toString();
    }
}
