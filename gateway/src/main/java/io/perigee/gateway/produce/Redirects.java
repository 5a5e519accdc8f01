package io.perigee.gateway.produce;

import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Fails a send so that its client repeats it at another broker. Java's client repeats an asynchronous send after no
 * error, but after a failed connection. It takes GO_AWAY for one if a new connection gets it too, and leaves the former
 * connection open. Only that one may be ended: the client drops a one-way send that meets a close.
 */
final class Redirects
{
    private static final int VERSION_5_3_1 = 475;
    private static final int MAX_CONNECTIONS = 1024;
    private static final int MAX_SENDS = 4096;
    private static final long IDLE_MS = 250;

    /** Sends that were redirected once, the oldest first. */
    private final Map<Fingerprint, RemotingConnection> connectionBySend = new LinkedHashMap<>();
    /** Until their clients close them, or the server's idle timeout does. */
    private final Set<RemotingConnection> abandoned = new HashSet<>();

    Redirects(final Loop loop)
    {
        loop.every(IDLE_MS, () ->
        {
            connectionBySend.values().removeIf((connection) -> !connection.isOpen());
            abandoned.removeIf((connection) -> !connection.isOpen());
            abandoned.forEach((connection) -> connection.endIfIdle(MILLISECONDS.toNanos(IDLE_MS)));
        });
    }

    void fail(final Request send, final Refusal refusal)
    {
        final Command command = send.command();
        if ("JAVA".equals(command.language()) && command.version() > VERSION_5_3_1 &&
            abandoned.size() < MAX_CONNECTIONS)
        {
            track(send.connection(), new Fingerprint(send.connection().remoteAddress().getHostString(),
                send.broker().name(), command.fields().toString().hashCode()));
            send.refuse(ResultCode.GO_AWAY, refusal.getMessage());
        }
        else
        {
            send.fail(refusal);
        }
    }

    /** A send that comes again on another connection shows that the client has left the first. */
    private void track(final RemotingConnection connection, final Fingerprint send)
    {
        final RemotingConnection former = connectionBySend.put(send, connection);
        if (null != former && former != connection)
        {
            connectionBySend.remove(send);
            abandoned.add(former);
        }
        else if (connectionBySend.size() > MAX_SENDS)
        {
            connectionBySend.remove(connectionBySend.keySet().iterator().next());
        }
    }

    // The fields of a send include its unique key and its born time.
    private record Fingerprint(String host, String broker, int fieldsHash)
    {
    }
}
