package io.perigee.server.command.print;

import io.perigee.client.StoredMessage;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.OffsetMessageId;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.Map;

/**
 * Prints messages that a search has found.
 */
public final class QueryResultTable
{
    private static final int MAX_BODY_LENGTH = 60;

    private QueryResultTable()
    {
    }

    /** The first column is the name of the broker. */
    public static String text(final String brokerColumn, final List<StoredMessage> messages)
    {
        final boolean hasHeaders = messages.stream().anyMatch((message) -> null != headers(message.record()));
        final boolean hasSenders = messages.stream().anyMatch((message) -> !message.record().sender().isEmpty());
        final Table table = new Table(brokerColumn, "QUEUE", "OFFSET", "POSITION", "STORED",
            hasSenders ? "SENDER" : "=", "ID", "KEYS", hasHeaders ? "HEADERS" : "=", "BODY");
        for (final StoredMessage message : messages)
        {
            final RecordView record = message.record();
            final long offset = MessageText.queueOffset(record);
            table.row(message.broker().name(), record.queueId(), offset < 0 ? null : offset, record.position(),
                MessageText.time(record.storeTimestampNs()),
                record.sender().isEmpty() ? null : record.sender().toString(), MessageText.printable(id(message)),
                0 == record.keysLength() ? null : MessageText.printable(message.keys()), headers(record), body(record));
        }
        return table.text(false);
    }

    public static String json(final List<StoredMessage> messages)
    {
        final JsonText json = new JsonText().beginArray();
        for (final StoredMessage message : messages)
        {
            MessageText.addTo(json.beginObject(), message.topic(), message.broker().name(), message.record())
                .field("position", message.record().position())
                .field("id", id(message));
            // Unlike a line of sub, a result has its properties also if there are none.
            if (MessageText.properties(message.record()).keySet().stream().allMatch(MessageText.TAGS_PROPERTY::equals))
            {
                json.field("properties", Map.of());
            }
            json.endObject();
        }
        return json.endArray().toString();
    }

    /** The id of the producer's client; a message without one has the id of its place in the log. */
    public static String id(final StoredMessage message)
    {
        return null != message.uniqueId() ? message.uniqueId() :
            OffsetMessageId.of(
                message.broker().name(), message.record().bornTimestampMs(), message.record().position());
    }

    private static String headers(final RecordView record)
    {
        final Map<String, String> headers = MessageText.headers(record);
        return headers.isEmpty() ? null : MessageText.printable(headers.toString());
    }

    private static String body(final RecordView record)
    {
        final byte[] body = MessageText.bodyBytes(record);
        final String text = MessageText.printable(
            MessageText.text(new UnsafeBuffer(body), 0, Math.min(body.length, 2 * MAX_BODY_LENGTH)));
        final boolean isWhole = text.length() <= MAX_BODY_LENGTH && body.length <= 2 * MAX_BODY_LENGTH;
        return isWhole ? text : text.substring(0, Math.min(text.length(), MAX_BODY_LENGTH)) + "...";
    }
}
