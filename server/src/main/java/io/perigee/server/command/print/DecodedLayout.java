package io.perigee.server.command.print;

import io.perigee.journal.record.RecordView;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.CsvRow;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.ValueSink;

import java.io.PrintStream;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints messages with the fields of their SBE bodies, as lines of JSON or as CSV. Each message has the same names,
 * whatever its bytes are. A body that cannot be decoded has an error and its bytes in the place of its fields.
 */
public final class DecodedLayout implements MessageLayout
{
    /** Of one message, in characters. A group of empty entries can claim any length. */
    private static final int MAX_LENGTH = 8 * 1024 * 1024;
    private static final String FIELDS = "fields";
    private static final List<String> BEFORE_FIELDS = List.of("topic", "broker", "queue", "offset",
        "bornTimestampNs", "storeTimestampNs", "sender", "key", "tag", "properties", "template");
    private static final List<String> AFTER_FIELDS = List.of("error", "bodyBase64");

    private final SbeSchemas schemas;
    /** Null for JSON. */
    private final CsvRow.Columns columns;
    private final PrintStream err;
    private boolean hasFailed;

    public DecodedLayout(final SbeSchemas schemas, final boolean isCsv, final PrintStream err)
    {
        this.schemas = schemas;
        this.err = err;
        columns = !isCsv ? null : new CsvRow.Columns(Stream.of(
            BEFORE_FIELDS.stream(), schemas.fieldNames().map((name) -> FIELDS + "." + name), AFTER_FIELDS.stream())
            .flatMap((names) -> names).toList());
    }

    /** Whether a body could not be decoded. */
    public boolean hasFailed()
    {
        return hasFailed;
    }

    @Override
    public void begin(final PrintStream out)
    {
        if (null != columns)
        {
            out.println(columns.header());
        }
    }

    @Override
    public void print(final PrintStream out, final String topic, final String broker, final RecordView message)
    {
        final byte[] body = MessageText.bodyBytes(message);
        final SbeSchemas.Match match = schemas.match(body);
        final String template = null == match ? null : match.name();
        String error =
            null == match && body.length > 0 ? "the body does not start with the header of a given schema" : null;
        if (null != match)
        {
            try
            {
                final ValueSink row = beginRow(topic, broker, message, template).name(FIELDS);
                final String bytes = match.read(row, MAX_LENGTH) ? null : Base64.getEncoder().encodeToString(body);
                out.println(row.field("error", null).field("bodyBase64", bytes).endObject());
                return;
            }
            catch (final CommandException ex)
            {
                error = ex.getMessage();
            }
        }

        out.println(beginRow(topic, broker, message, template).field(FIELDS, null).field("error", error)
            .field("bodyBase64", Base64.getEncoder().encodeToString(body)).endObject());
        if (null != error && !hasFailed)
        {
            hasFailed = true;
            err.println("warning: " + topic + "/" + message.queueId() + " offset " + message.queueOffset() +
                " is not decoded: " + error + ". Such messages have 'error' and 'bodyBase64'; add their --schema.");
        }
    }

    private ValueSink beginRow(final String topic, final String broker, final RecordView message, final String template)
    {
        final Map<String, String> properties = MessageText.properties(message);
        final String tag = properties.remove(MessageText.TAGS_PROPERTY);
        final ValueSink row = null == columns ? new JsonText() : new CsvRow(columns);

        return row.beginObject().field("topic", topic).field("broker", broker)
            .field("queue", message.queueId()).field("offset", message.queueOffset())
            .field("bornTimestampNs", message.bornTimestampNs()).field("storeTimestampNs", message.storeTimestampNs())
            .field("sender", message.sender().toString()).field("key", MessageText.keys(message))
            .field("tag", null == tag ? "" : tag).field("properties", properties).field("template", template);
    }
}
