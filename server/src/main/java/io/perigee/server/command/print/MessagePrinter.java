package io.perigee.server.command.print;

import io.perigee.journal.record.RecordView;
import io.perigee.server.terminal.JsonText;

import java.io.PrintStream;
import java.util.Map;

/**
 * Prints consumed messages of a topic: a line each, a JSON object each, or by a format.
 */
public final class MessagePrinter
{
    private final PrintStream out;
    private final String topic;
    private final boolean areBrokersNamed;
    private final MessageLayout format;
    private final boolean isJson;
    private long count;

    /**
     * @param areBrokersNamed whether a line starts with the name of the broker.
     * @param format          null for lines or JSON.
     */
    public MessagePrinter(
        final PrintStream out,
        final String topic,
        final boolean areBrokersNamed,
        final MessageLayout format,
        final boolean isJson)
    {
        this.out = out;
        this.topic = topic;
        this.areBrokersNamed = areBrokersNamed;
        this.format = format;
        this.isJson = isJson;
        if (null != format)
        {
            format.begin(out);
        }
    }

    public void print(final String broker, final RecordView message)
    {
        print(topic, broker, message);
    }

    /** Print a message of another topic. */
    public void print(final String topic, final String broker, final RecordView message)
    {
        if (null != format)
        {
            format.print(out, topic, broker, message);
        }
        else if (isJson)
        {
            out.println(MessageText.addTo(new JsonText().beginObject(), topic, broker, message).endObject());
        }
        else
        {
            final String key = MessageText.keys(message);
            final String tag = MessageText.properties(message).get(MessageText.TAGS_PROPERTY);
            final Map<String, String> headers = MessageText.headers(message);
            // The sender precedes the time, where no key or body can imitate it.
            out.println(MessageText.printable((areBrokersNamed ? broker + " " : "") + topic + "/" + message.queueId() +
                " offset " + message.queueOffset() + (message.sender().isEmpty() ? "" : " from " + message.sender()) +
                "  " + MessageText.time(message.storeTimestampNs()) +
                (key.isEmpty() ? "" : "  key=" + key) + (null == tag ? "" : "  tag=" + tag) + "  " +
                (headers.isEmpty() ? "" : headers + "  ") + MessageText.body(message)));
        }
        count++;
    }

    public long count()
    {
        return count;
    }

    /** Returns false if the reader of the output has closed it, as {@code head} does. */
    public boolean flush()
    {
        return !out.checkError();
    }
}
