package io.perigee.server.command.print;

import io.perigee.broker.access.PolicyTable;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.journal.inspect.InspectedRecord;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.terminal.JsonText;
import org.agrona.DirectBuffer;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prints the fields of a record.
 */
public final class RecordText
{
    private static final int BYTES_PER_LINE = 16;

    private final InspectedRecord record;
    private final DirectBuffer bytes;
    private final RecordView view = new RecordView();

    public RecordText(final InspectedRecord record)
    {
        this.record = record;
        bytes = record.bytes();
        view.wrap(record.record(), 0);
    }

    public String lines(final boolean isHex)
    {
        final StringBuilder text = new StringBuilder();
        line(text, "position", record.position() + " in " + record.file());
        if (record.isValid())
        {
            fields().forEach((name, value) -> line(text, name, value));
            line(text, "stored", MessageText.time(view.storeTimestampNs()));
            if (view.keysLength() > 0)
            {
                line(text, "keys", MessageText.printable(MessageText.keys(view)));
            }
            MessageText.properties(view).forEach((name, value) -> line(text, "property", name + "=" + value));
            if (RecordType.POLICY == view.type())
            {
                policyLines().forEach((entry) -> line(text, "policy", entry));
            }
            else if (view.bodyLength() > 0 && !isBatch())
            {
                line(text, "body", MessageText.printable(MessageText.body(view)));
            }
        }
        else
        {
            line(text, "defect", "the record here " + record.reason() + (record.enclosingPosition() < 0 ? "" :
                "; a valid record starts at " + record.enclosingPosition() + " and contains this position"));
        }
        return (text + (isHex ? hexLines() : "")).stripTrailing();
    }

    public String json(final boolean isHex)
    {
        final JsonText json = new JsonText().beginObject()
            .field("position", record.position())
            .field("file", record.file())
            .field("valid", record.isValid());
        if (record.isValid())
        {
            fields().forEach(json::field);
            if (RecordType.POLICY == view.type())
            {
                json.field("policy", policyLines());
            }
            if (!isBatch())
            {
                json.field("keys", MessageText.keys(view)).field("properties", MessageText.properties(view));
                MessageText.addBody(json, view);
            }
        }
        else
        {
            json.field("reason", record.reason());
            if (record.enclosingPosition() >= 0)
            {
                json.field("recordPosition", record.enclosingPosition());
            }
        }
        if (isHex)
        {
            json.field("hex", hex(0, bytes.capacity()));
        }
        return json.endObject().toString();
    }

    static String type(final int type)
    {
        return switch (type)
        {
            case RecordType.MESSAGE -> "message";
            case RecordType.PADDING -> "padding";
            case RecordType.TERM -> "term";
            case RecordType.TOPIC -> "topic";
            case RecordType.TOPIC_ALTER -> "topic change";
            case RecordType.TOPIC_DELETE -> "topic deletion";
            case RecordType.BROKER_ALTER -> "broker change";
            case RecordType.PLACEMENTS -> "placements";
            case RecordType.LAST_VALUES -> "last values";
            case RecordType.GROUP -> "group";
            case RecordType.GROUP_DELETE -> "group deletion";
            case RecordType.MEMBERS -> "members";
            case RecordType.VERSION -> "version";
            case RecordType.OFFSETS -> "offsets";
            case RecordType.LEASES -> "leases";
            case RecordType.DELAYED -> "delayed message";
            case RecordType.BATCH -> "batch";
            case RecordType.PACKED_BATCH -> "packed batch";
            case RecordType.TIMER -> "timer";
            case RecordType.TIMER_COPY -> "timer copy";
            case RecordType.TIMER_MARK -> "timer mark";
            case RecordType.HALF -> "half message";
            case RecordType.TRANSACTION_END -> "transaction end";
            case RecordType.POLICY -> "policy";
            case RecordType.TIMER_USAGE -> "timer usage";
            default -> "unknown (" + type + ")";
        };
    }

    private boolean isBatch()
    {
        return RecordType.isBatch(view.type());
    }

    private Map<String, Object> fields()
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", type(view.type()));
        if (isBatch())
        {
            fields.put("messages", record.messages().size());
        }
        else if (record.enclosingPosition() != record.position())
        {
            fields.put("recordPosition", record.enclosingPosition());
        }
        fields.put("length", bytes.capacity());
        fields.put("crc", String.format("%08x", RecordLayout.crc(view.buffer(), 0)));
        fields.put("flags", RecordLayout.flags(view.buffer(), 0));
        fields.put("prevCrc", String.format("%08x", RecordLayout.prevCrc(view.buffer(), 0)));
        if (record.durableMark() >= 0)
        {
            fields.put("durableMark", record.durableMark());
        }
        fields.put("term", view.term());
        fields.put("topicId", view.topicId());
        fields.put("queueId", view.queueId());
        fields.put("queueOffset", view.queueOffset());
        fields.put("storeTimestampMs", view.storeTimestampMs());
        fields.put("bornTimestampMs", view.bornTimestampMs());
        fields.put("storeTimestampNs", view.storeTimestampNs());
        fields.put("bornTimestampNs", view.bornTimestampNs());
        if (!view.sender().isEmpty())
        {
            fields.put("sender", MessageText.printable(view.sender().toString()));
        }
        fields.put("producerId", view.producerId());
        fields.put("producerSequence", view.producerSequence());
        fields.put("producerEpoch", view.producerEpoch());
        fields.put("tagHash", view.tagHash());
        fields.put("userFlag", view.userFlag());
        fields.put("reconsumeCount", view.reconsumeCount());
        fields.put("keysLength", view.keysLength());
        fields.put("propertiesLength", view.propertiesLength());
        fields.put("bodyLength", view.bodyLength());
        if (RecordType.POLICY == view.type())
        {
            final StoredPolicy stored = PolicyTable.read(view);
            fields.put("policyVersion", stored.version());
            fields.put("policyDigest", HexFormat.of().toHexDigits(stored.digest()));
        }
        return fields;
    }

    private List<String> policyLines()
    {
        return PolicyFile.lines(PolicyTable.read(view).policy().decode());
    }

    private String hexLines()
    {
        final StringBuilder text = new StringBuilder();
        for (int offset = 0; offset < bytes.capacity(); offset += BYTES_PER_LINE)
        {
            final int length = Math.min(BYTES_PER_LINE, bytes.capacity() - offset);
            text.append(String.format("%16d  ", record.position() + offset));
            for (int i = 0; i < BYTES_PER_LINE; i++)
            {
                text.append(i < length ? hex(offset + i, 1) + " " : "   ");
            }
            text.append(' ');
            for (int i = 0; i < length; i++)
            {
                final int value = bytes.getByte(offset + i);
                text.append(value >= ' ' && value < 0x7F ? (char)value : '.');
            }
            text.append(System.lineSeparator());
        }
        return text.toString();
    }

    private String hex(final int offset, final int length)
    {
        final byte[] copy = new byte[length];
        bytes.getBytes(offset, copy);
        return HexFormat.of().formatHex(copy);
    }

    private static void line(final StringBuilder text, final String name, final Object value)
    {
        text.append(String.format("%-17s %s%n", name, value));
    }
}
