package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The server's end of TLS on one lane. Links in shared memory pass through. The first frame of another link decides
 * whether it has TLS, and the handler gets such a link only after its handshake. Each lane has its own thread for
 * handshakes, so those of Raft members never wait for those of clients.
 */
public final class TlsAcceptor implements LinkAcceptor, AcceptorHandler
{
    static final long HANDSHAKE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** To close a link at once could take its refusal back. */
    static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_REFUSAL_LENGTH = 256;

    private final LinkAcceptor acceptor;
    private final TlsSetup setup;
    private final NanoClock clock;
    private final FrameBudget budget = new FrameBudget();
    private final ArrayList<ServerLink> unopened = new ArrayList<>();
    private final ArrayList<ServerLink> opened = new ArrayList<>();
    private AcceptorHandler handler;

    /**
     * @param acceptor of the carriers, which is closed with this one.
     * @param wake     is called by another thread when there is work for the next poll.
     */
    public TlsAcceptor(
        final LinkAcceptor acceptor, final LinkSecurity security, final NanoClock clock, final Runnable wake)
    {
        this(acceptor, TlsSetup.withThread(security, wake), clock);
    }

    TlsAcceptor(final LinkAcceptor acceptor, final TlsSetup setup, final NanoClock clock)
    {
        this.acceptor = acceptor;
        this.setup = setup;
        this.clock = clock;
    }

    @Override
    public int poll(final AcceptorHandler newHandler, final int frameLimit)
    {
        if (handler != newHandler)
        {
            handler = newHandler;
        }
        final int steps = (unopened.isEmpty() ? 0 : serveUnopened()) + serveOpened();
        budget.start(newHandler, frameLimit);
        return steps + Math.max(acceptor.poll(this, frameLimit), budget.count());
    }

    @Override
    public void close()
    {
        unopened.forEach(ServerLink::close);
        opened.forEach(ServerLink::close);
        acceptor.close();
        setup.close();
    }

    @Override
    public void onLinkOpened(final Link carrier)
    {
        if (carrier.isSharedMemory())
        {
            handler.onLinkOpened(carrier);
        }
        else
        {
            final ServerLink link = new ServerLink(carrier, setup, clock.nanoTime() + HANDSHAKE_TIMEOUT_NS);
            carrier.attachment(link);
            unopened.add(link);
        }
    }

    @Override
    public void onLinkClosed(final Link carrier)
    {
        if (carrier.attachment() instanceof ServerLink link)
        {
            link.close();
            tryReportFailure(link);
            if (!unopened.remove(link))
            {
                opened.remove(link);
                handler.onLinkClosed(link);
            }
        }
        else
        {
            handler.onLinkClosed(carrier);
        }
    }

    @Override
    public FrameAction onFrame(final Link carrier, final DirectBuffer buffer, final int offset, final int length)
    {
        if (carrier.attachment() instanceof ServerLink link)
        {
            if (link.hasReceived || 0 != TlsLayout.type(buffer, offset, length))
            {
                link.hasReceived = true;
                return link.onCarrierFrame(buffer, offset, length, budget);
            }
            if (!setup.security().isOptional())
            {
                refusePlain(link, carrier);
                return FrameAction.CONTINUE;
            }
            unopened.remove(link);
            carrier.attachment(null);
            handler.onLinkOpened(carrier);
        }
        return budget.onFrame(carrier, buffer, offset, length);
    }

    private int serveUnopened()
    {
        final long nowNs = clock.nanoTime();
        int steps = 0;
        for (int i = unopened.size() - 1; i >= 0; i--)
        {
            final ServerLink link = unopened.get(i);
            steps += link.serve();
            if (null != link.identity())
            {
                opened.add(unopened.remove(i));
                handler.onLinkOpened(link);
            }
            else if (tryReportFailure(link))
            {
                link.deadlineNs = nowNs + LINGER_NS;
            }
            else if (nowNs - link.deadlineNs >= 0)
            {
                link.fail(ErrorCode.SESSION_EXPIRED, "the TLS handshake did not end in time");
                link.close();
            }
        }
        return steps;
    }

    private int serveOpened()
    {
        int steps = 0;
        for (int i = 0, size = opened.size(); i < size; i++)
        {
            final ServerLink link = opened.get(i);
            steps += link.serve();
            if (null != link.failure())
            {
                link.close();
            }
        }
        return steps;
    }

    /** Returns false if the link has not failed, or that was reported before. */
    private boolean tryReportFailure(final ServerLink link)
    {
        final TransportException failure = link.failure();
        if (null == failure || link.isReported)
        {
            return false;
        }
        link.isReported = true;
        final String source = link.source();
        setup.background().execute(
            () -> setup.security().refusalHandler().onRefusal(source, failure.code(), failure.getMessage()));
        return true;
    }

    /** Clients of all versions print the explanation of this frame. */
    private static void refusePlain(final ServerLink link, final Link carrier)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[MAX_REFUSAL_LENGTH]);
        final int length = new ErrorReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .status(ErrorCode.CREDENTIALS_REQUIRED.status())
            .protocolVersion(ProtocolVersion.CURRENT)
            .explanation(ErrorCode.CREDENTIALS_REQUIRED.sentence())
            .limit();
        carrier.offer(frame, 0, length, frame, 0, 0);
        link.hasReceived = true;
        link.fail(ErrorCode.CREDENTIALS_REQUIRED, "the client has no credentials");
    }

    private static final class ServerLink extends TlsLink
    {
        private long deadlineNs;
        private boolean hasReceived;
        private boolean isReported;

        ServerLink(final Link carrier, final TlsSetup setup, final long deadlineNs)
        {
            super(carrier, setup, true);
            this.deadlineNs = deadlineNs;
        }

        /** A broker's frames hold whole runs already. */
        @Override
        boolean tryDeferFlush()
        {
            return false;
        }

        @Override
        void onForeignFrame(final int type, final DirectBuffer buffer, final int offset, final int length)
        {
            final ErrorCode code = TlsLayout.REFUSAL == type ? ErrorCode.of(TlsLayout.value(buffer, offset)) : null;
            if (ErrorCode.CREDENTIALS_FOREIGN == code || ErrorCode.CREDENTIALS_EXPIRED == code)
            {
                fail(code, "the client has refused the certificate of this broker");
            }
            else
            {
                fail(ErrorCode.FRAME_INVALID, "a frame arrived without TLS");
            }
        }
    }
}
