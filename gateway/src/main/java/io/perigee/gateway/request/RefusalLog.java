package io.perigee.gateway.request;

import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Logs each cause of a refusal, because RocketMQ's clients repeat most requests without an error to the application.
 * One-way requests are not repeated, so their refusals are also counted, and summed up in one line for each interval.
 */
final class RefusalLog
{
    private static final long SUM_INTERVAL_MS = 10_000;
    private static final int MAX_REMARK_LENGTH = 600;
    private static final int MAX_NAME_LENGTH = 255;

    /** Offsets, lengths and ids, which differ between refusals of one cause. Digits within a name do not match. */
    private static final Pattern NUMBER = Pattern.compile("(?<![\\w%|-])(\\p{XDigit}{16,}+|\\d++)(?![\\w%|-])");

    /** Each result has its own bound, so that queries for many missing topics do not hide other causes. */
    private final Map<Integer, Reports> reportsByResult = new HashMap<>();
    private final OneWayKind sends = new OneWayKind("send");
    private final OneWayKind ends = new OneWayKind("transaction");
    private final OneWayKind others = new OneWayKind("other");
    private final List<OneWayKind> kinds = List.of(sends, ends, others);
    private final Loop loop;

    RefusalLog(final Loop loop)
    {
        this.loop = loop;
        loop.every(SUM_INTERVAL_MS, () -> kinds.forEach(OneWayKind::logSum));
        loop.onClose(() -> kinds.forEach(OneWayKind::logSum));
    }

    void add(final Request request, final int resultCode, final String remark)
    {
        final Command command = request.command();
        if (RequestCode.GET_ROUTEINFO_BY_TOPIC == command.code() && ResultCode.TOPIC_NOT_EXIST == resultCode &&
            Cluster.DEFAULT_TOPIC.equals(command.text("topic", "")))
        {
            // Every producer sends this query to find out whether brokers create topics.
            return;
        }

        final String target = target(request);
        final String reason = cut(remark, MAX_REMARK_LENGTH);
        final String cause =
            ResultCode.REQUEST_CODE_NOT_SUPPORTED == resultCode ? reason : NUMBER.matcher(reason).replaceAll("");
        final String text =
            "request " + command.code() + " of " + request.connection().source() + target + ": " + reason;
        final boolean isLogged = reportsByResult.computeIfAbsent(resultCode, (key) -> new Reports(loop))
            .add(target + cause, (command.isOneWay() ? "refused one-way " : "refused ") + text);
        if (command.isOneWay())
        {
            kindOf(command).add(text, isLogged);
        }
    }

    Map<String, Long> oneWayCounts()
    {
        final Map<String, Long> counts = new TreeMap<>();
        kinds.forEach((kind) -> counts.put(kind.name, kind.count));
        return counts;
    }

    private OneWayKind kindOf(final Command command)
    {
        return switch (command.code())
        {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE,
                RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2 -> sends;
            case RequestCode.END_TRANSACTION -> ends;
            default -> others;
        };
    }

    /** The short form of a send has its topic in the field {@code b}. */
    private static String target(final Request request)
    {
        final Command command = request.command();
        return named("broker", null == request.broker() ? "" : request.broker().name()) +
            named("group", command.text("consumerGroup", "")) +
            named("topic", command.text("topic", command.text("b", "")));
    }

    private static String named(final String noun, final String name)
    {
        return name.isEmpty() ? "" : ", " + noun + " " + cut(name, MAX_NAME_LENGTH);
    }

    private static String cut(final String text, final int maxLength)
    {
        return text.substring(0, Math.min(text.length(), maxLength));
    }

    private final class OneWayKind
    {
        private final String name;
        private long count;
        private long unloggedCount;
        private String last;

        private OneWayKind(final String name)
        {
            this.name = name;
        }

        private void add(final String text, final boolean isLogged)
        {
            count++;
            if (!isLogged)
            {
                unloggedCount++;
                last = text;
            }
        }

        private void logSum()
        {
            if (unloggedCount > 0)
            {
                loop.notice("refused one-way requests (" + name + "): " + unloggedCount + ", the last was " +
                    Reports.printable(last));
                unloggedCount = 0;
            }
        }
    }
}
