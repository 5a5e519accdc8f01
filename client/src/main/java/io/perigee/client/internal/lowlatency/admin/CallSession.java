package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.ConnectionHandler;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.AuthorizeEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.util.function.Consumer;

/** A connection that carries only calls. Each of its sessions starts with the operator's token, if there is one. */
public final class CallSession implements ConnectionHandler
{
    private static final int FRAME_LIMIT = 64;

    private final Connection connection;
    private final String token;
    private final Consumer<Connection> onEnded;
    private final Runnable onOpen;
    private boolean isTokenDue;

    /** @param onEnded also runs after a failed attempt to connect. */
    public CallSession(
        final ClientContext context,
        final String brokerName,
        final int brokerId,
        final Runnable onOpen,
        final Consumer<Connection> onEnded)
    {
        this.connection = new Connection(context, "", brokerName, brokerId, this);
        this.token = context.get(ClientContext.ADMIN_TOKEN);
        this.onOpen = onOpen;
        this.onEnded = onEnded;
    }

    public Connection connection()
    {
        return connection;
    }

    public int poll(final long nowNs)
    {
        final int workCount = connection.poll(nowNs, FRAME_LIMIT);
        if (isTokenDue && connection.session().isOpen())
        {
            final RequestProxy out = connection.calls().requests();
            isTokenDue =
                out.write(out.frame(new AuthorizeEncoder()::wrapAndApplyHeader).token(token).encodedLength()) <= 0;
        }

        return isTokenDue ? workCount : workCount + connection.calls().poll(nowNs);
    }

    @Override
    public void onSessionOpen()
    {
        isTokenDue = !token.isEmpty();
        connection.clearFailures();
        onOpen.run();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        onEnded.accept(connection);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return connection.calls().onFrame(templateId, buffer, offset);
    }
}
