package io.perigee.gateway.request;

import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.RequestCode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts and logs the refusals of one-way requests, of which their clients never learn. The first of each kind is
 * logged at once, and further ones in one line for each interval.
 */
final class OneWayRefusals
{
    private static final long LOG_INTERVAL_MS = 10_000;
    private static final int MAX_REMARK_LENGTH = 600;

    private final Kind sends = new Kind("send");
    private final Kind ends = new Kind("transaction");
    private final Kind others = new Kind("other");
    private final List<Kind> kinds = List.of(sends, ends, others);
    private final Loop loop;

    OneWayRefusals(final Loop loop)
    {
        this.loop = loop;
        loop.every(LOG_INTERVAL_MS, () -> kinds.forEach(Kind::log));
        loop.onClose(() -> kinds.forEach(Kind::log));
    }

    void add(final Request request, final String remark)
    {
        final int code = request.command().code();
        final Kind kind = switch (code)
        {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE,
                RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2 -> sends;
            case RequestCode.END_TRANSACTION -> ends;
            default -> others;
        };

        kind.count++;
        kind.last = "request " + code + " of " + request.connection().source() + ": " +
            remark.substring(0, Math.min(remark.length(), MAX_REMARK_LENGTH));
        if (kind.isQuiet)
        {
            kind.log();
        }
    }

    Map<String, Long> counts()
    {
        final Map<String, Long> counts = new TreeMap<>();
        kinds.forEach((kind) -> counts.put(kind.name, kind.count));

        return counts;
    }

    private final class Kind
    {
        private final String name;
        private long count;
        private long loggedCount;
        private String last;
        private boolean isQuiet = true;

        private Kind(final String name)
        {
            this.name = name;
        }

        private void log()
        {
            isQuiet = count == loggedCount;
            if (!isQuiet)
            {
                // A remark can quote the client's input.
                loop.notice("refused one-way requests (" + name + "): " + (count - loggedCount) + ", the last was " +
                    last.replaceAll("\\p{Cntrl}", "?"));
                loggedCount = count;
            }
        }
    }
}
