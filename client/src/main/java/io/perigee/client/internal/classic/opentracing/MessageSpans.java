package io.perigee.client.internal.classic.opentracing;

import io.opentracing.Span;
import io.opentracing.Tracer;
import io.opentracing.propagation.Format;
import io.opentracing.propagation.TextMapAdapter;
import io.opentracing.tag.Tags;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Spans of messages. Their tags have RocketMQ's names, with its spelling, so that existing queries find them.
 *
 * @param tracer that reports them.
 */
public record MessageSpans(Tracer tracer)
{
    public static final String BROKER = "rocketmq.store_host";
    public static final String TYPE = "rocketmq.mgs_type";

    /**
     * The spans of one send or one call of a listener, from the first call of a hook to the second.
     *
     * @param spans one for each message.
     */
    public record Open(List<Span> spans)
    {
        public Open()
        {
            this(new ArrayList<>());
        }

        public void finish(final boolean isSuccess)
        {
            spans.forEach((span) -> span.setTag("rocketmq.success", isSuccess).setTag(Tags.ERROR, !isSuccess).finish());
        }
    }

    public MessageSpans
    {
        Objects.requireNonNull(tracer, "the tracer is null");
    }

    /** Start a child of the span that the message carries, or else of the active span. */
    public Span start(final String name, final String kind, final Message message)
    {
        final Span span = tracer.buildSpan(name)
            .asChildOf(tracer.extract(Format.Builtin.TEXT_MAP, new TextMapAdapter(message.getProperties())))
            .withTag(Tags.SPAN_KIND, kind)
            .withTag(Tags.PEER_SERVICE, "rocketmq")
            .withTag(Tags.MESSAGE_BUS_DESTINATION, message.getTopic())
            .withTag("rocketmq.body_length", null == message.getBody() ? 0 : message.getBody().length)
            .start();
        tag(span, "rocketmq.mgs_id", MessageClientIDSetter.getUniqID(message));
        tag(span, "rocketmq.tags", message.getTags());
        tag(span, "rocketmq.keys", message.getKeys());
        return span;
    }

    /** Let a message carry a span in its properties. */
    public void inject(final Span span, final Message message)
    {
        tracer.inject(span.context(), Format.Builtin.TEXT_MAP, new TextMapAdapter(message.getProperties()));
    }

    /** A null value sets no tag. */
    public static void tag(final Span span, final String name, final String value)
    {
        if (null != value)
        {
            span.setTag(name, value);
        }
    }
}
