package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.RecordList;
import io.perigee.client.RecordList.Row;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.JsonText;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import static io.perigee.protocol.RecordSearch.MAX_ROWS;
import static java.nio.charset.StandardCharsets.UTF_8;

/** One request for the last values or the delayed messages of a topic. It merges the first rows of each broker. */
final class RecordTables
{
    private static final int MAX_BODY_LENGTH = 256;
    private static final int MAX_RESTORED_LENGTH = 64 * 1024;
    private static final int MAX_DECODED_LENGTH = 1024;

    private final SbeSchemas schemas;
    private final Query query;
    private final String topic;
    private final String search;

    RecordTables(final SbeSchemas schemas, final Query query)
    {
        this.schemas = schemas;
        this.query = query;
        topic = query.text("topic");
        search = query.text("search", "");
    }

    String values(final BrokerAdmins brokers)
    {
        final Collection<RecordList> lists = brokers.request((admin) -> admin.listLastValues(topic, search)).values();
        final JsonText json = new JsonText().beginObject()
            .field("found", lists.stream().mapToLong(RecordList::matchCount).sum());

        return withRows(json, lists.stream().flatMap((list) -> list.rows().stream())
            .sorted(Comparator.comparing((row) -> row.message().keys().getBytes(UTF_8), Arrays::compareUnsigned)));
    }

    String delayed(final BrokerAdmins brokers)
    {
        final TimeCursor after = TimeCursor.of(query, query.has("time") ? query.time("time").toEpochMilli() : 0);
        final TreeMap<TimeCursor, Row> rows = new TreeMap<>();
        final List<TimeCursor> stops = new ArrayList<>();
        brokers.requestNamed((broker, admin) -> delayedAfter(after, broker, admin)).forEach((broker, list) ->
        {
            TimeCursor stop = TimeCursor.before(list.nextDueTimestampMs());
            for (final Row row : list.rows())
            {
                final TimeCursor place =
                    new TimeCursor(row.dueTimestampMs(), broker, row.message().record().position());
                rows.put(place, row);
                stop = place.timeMs() == stop.timeMs() ? place : stop;
            }
            if (RecordSearch.COMPLETE != list.nextDueTimestampMs())
            {
                stops.add(stop);
            }
        });

        final TimeCursor.Page<Row> page = after.page(rows, stops, MAX_ROWS);
        final TimeCursor next = page.next();
        final Long nextMs = null == next ? null : Stream.concat(rows.tailMap(next, false).keySet().stream(),
            stops.stream()).mapToLong(TimeCursor::timeMs).filter((dueMs) -> dueMs >= next.timeMs()).min()
            .orElse(next.timeMs());
        return withRows(new JsonText().beginObject().field("nextDueTimestampMs", nextMs)
            .field("after", Objects.toString(next, null)).field("crowded", page.isCrowded()), page.rows().stream());
    }

    private RecordList delayedAfter(final TimeCursor after, final String broker, final Admin admin)
    {
        final int order = broker.compareTo(after.broker());
        return admin.listDelayed(
            topic, search, order < 0 ? after.timeMs() + 1 : after.timeMs(), 0 == order ? after.position() + 1 : 0);
    }

    private String withRows(final JsonText json, final Stream<Row> rows)
    {
        json.name("rows").beginArray();
        rows.limit(MAX_ROWS).forEach((row) -> add(json, row));

        return json.endArray().endObject().toString();
    }

    private void add(final JsonText json, final Row row)
    {
        final RecordView record = row.message().record();
        final boolean isWhole = row.bodyLength() == record.bodyLength();
        final byte[] body = MessageText.bodyBytes(record, isWhole ? MAX_RESTORED_LENGTH : 0);
        json.beginObject().field("broker", row.message().broker().name()).field("queue", record.queueId());
        if (0 == row.dueTimestampMs())
        {
            json.field("offset", record.queueOffset()).field("storeTimestampMs", record.storeTimestampMs());
        }
        else
        {
            json.field("dueTimestampMs", row.dueTimestampMs());
        }

        json.field("key", row.message().keys())
            .field("tag", Objects.toString(record.property(MessageText.TAGS_PROPERTY), ""))
            .field("length", isWhole ? body.length : row.bodyLength())
            .field("bodyBase64",
                Base64.getEncoder().encodeToString(Arrays.copyOf(body, Math.min(body.length, MAX_BODY_LENGTH))))
            .field("sbe", isWhole ? schemas.decode(body, MAX_DECODED_LENGTH) : null)
            .endObject();
    }
}
