package io.perigee.gateway.produce;

import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Connection;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;

import java.util.HashMap;
import java.util.Map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Fails a send so that its client repeats it at another broker. Java's client repeats an asynchronous send after no
 * error, but after a failed connection. It takes GO_AWAY for one if a new connection gets it too, and leaves the former
 * connection open.
 */
final class Redirects
{
    private static final int VERSION_5_3_1 = 475;
    private static final int MAX_CONNECTIONS = 1024;
    private static final long IDLE_MS = 250;
    /** Longer than a send waits, so a connection that is busy for this time is still in use. */
    private static final long WATCH_NS = SECONDS.toNanos(60);

    private final Map<Connection, Long> lastRedirectsNs = new HashMap<>();
    private final Loop loop;

    Redirects(final Loop loop)
    {
        this.loop = loop;
        loop.every(IDLE_MS, () -> lastRedirectsNs.entrySet().removeIf((last) ->
            last.getKey().closeIfIdle(MILLISECONDS.toNanos(IDLE_MS)) || loop.nowNs() - last.getValue() > WATCH_NS));
    }

    void fail(final Request send, final Refusal refusal)
    {
        final Command command = send.command();
        if ("JAVA".equals(command.language()) && command.version() > VERSION_5_3_1 &&
            lastRedirectsNs.size() < MAX_CONNECTIONS)
        {
            lastRedirectsNs.put(send.connection(), loop.nowNs());
            send.refuse(ResultCode.GO_AWAY, refusal.getMessage());
        }
        else
        {
            send.fail(refusal);
        }
    }
}
