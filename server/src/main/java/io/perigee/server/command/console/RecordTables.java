package io.perigee.server.command.console;

import io.perigee.client.RecordList;
import io.perigee.client.RecordList.Row;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.TimeConverter;

import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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

        return withRows(json, rows(lists)
            .sorted(Comparator.comparing((row) -> row.message().keys().getBytes(UTF_8), Arrays::compareUnsigned)));
    }

    /** The table ends where the first broker has stopped, so that it has no gap. */
    String delayed(final BrokerAdmins brokers)
    {
        final long fromMs = query.has("time") ? query.parse("time", new TimeConverter()::convert).toEpochMilli() : 0;
        final Collection<RecordList> lists =
            brokers.request((admin) -> admin.listDelayed(topic, search, fromMs)).values();
        final List<Row> rows = rows(lists).sorted(Comparator.comparingLong(Row::dueTimestampMs)).toList();
        final Long nextMs = Stream.concat(
            lists.stream().map(RecordList::nextDueTimestampMs), rows.stream().skip(MAX_ROWS).map(Row::dueTimestampMs))
            .filter((dueMs) -> RecordSearch.COMPLETE != dueMs).min(Long::compare).orElse(null);

        return withRows(new JsonText().beginObject().field("nextDueTimestampMs", nextMs),
            rows.stream().filter((row) -> null == nextMs || row.dueTimestampMs() <= nextMs));
    }

    private static Stream<Row> rows(final Collection<RecordList> lists)
    {
        return lists.stream().flatMap((list) -> list.rows().stream());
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
