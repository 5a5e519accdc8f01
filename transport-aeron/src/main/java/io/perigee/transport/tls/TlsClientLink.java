package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.transport.Bursts;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;

/**
 * The client's end of a link with TLS. The frames of a burst share a record, as they would share a datagram.
 */
final class TlsClientLink extends TlsLink implements ClientLink, FrameHandler
{
    private final ClientLink carrier;
    private final LinkSecurity security;
    private final Bursts bursts;
    private final String address;
    private final Runnable onWithoutTls;
    private final FrameBudget budget = new FrameBudget();
    private final Runnable flush = this::flush;

    /** @param onWithoutTls runs if TLS is optional and the broker lacks it, before the link ends. */
    TlsClientLink(
        final ClientLink carrier,
        final TlsSetup setup,
        final Bursts bursts,
        final String address,
        final Runnable onWithoutTls)
    {
        super(carrier, setup, false);
        this.carrier = carrier;
        this.security = setup.security();
        this.bursts = bursts;
        this.address = address;
        this.onWithoutTls = onWithoutTls;
        bursts.addFlush(flush);
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        final int steps = serve();
        budget.start(handler, frameLimit);
        final int carrierWork = carrier.poll(this, frameLimit);
        if (null != failure())
        {
            close();
        }
        return steps + Math.max(carrierWork, budget.count());
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        final FrameAction action = onCarrierFrame(buffer, offset, length, budget);
        if (FrameAction.ABORT == action)
        {
            budget.stop(); // The carrier may read its socket, and offer the same record again.
        }
        return action;
    }

    @Override
    public boolean isProgressing()
    {
        return carrier.isProgressing();
    }

    @Override
    public String explanation()
    {
        return null == failure() ? carrier.explanation() : "at " + address + ", " + failure().getMessage();
    }

    @Override
    public String target()
    {
        return carrier.target();
    }

    /** Damage on the way is no fault of the broker: the client connects again. */
    @Override
    public ErrorCode fault()
    {
        final ErrorCode code = null == failure() ? carrier.fault() : failure().code();
        return ErrorCode.FRAME_INVALID == code ? ErrorCode.BROKER_UNREACHABLE : code;
    }

    @Override
    public boolean isOutdated()
    {
        return null != credentials() && credentials() != security.credentials().refresh();
    }

    @Override
    public void close()
    {
        bursts.removeFlush(flush);
        super.close();
    }

    @Override
    boolean tryDeferFlush()
    {
        return bursts.tryJoin();
    }

    /** Such a frame is not authenticated, so none of its text reaches the user. */
    @Override
    void onForeignFrame(final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == identity() && TlsLayout.REFUSAL == type)
        {
            onRefusal(ErrorCode.of(TlsLayout.value(buffer, offset)));
        }
        else if (null != identity() || !isRefusal(FrameGuard.check(buffer, offset, length)))
        {
            fail(ErrorCode.FRAME_INVALID, "a frame arrived without TLS");
        }
        else if (security.isOptional())
        {
            onWithoutTls.run();
            fail(ErrorCode.VERSION_UNSUPPORTED, "the broker runs without TLS");
        }
        else
        {
            fail(ErrorCode.SERVER_NOT_SECURED, "the broker runs without TLS, which a client with credentials requires");
        }
    }

    /** A broker without TLS cannot decode the handshake, whichever protocol it speaks. */
    private static boolean isRefusal(final int templateId)
    {
        return ErrorReplyDecoder.TEMPLATE_ID == templateId || FrameGuard.UNSUPPORTED == templateId;
    }

    private void onRefusal(final ErrorCode code)
    {
        final String own = "the certificate of " + security.credentials().current().identity().principal();
        switch (code)
        {
            case CREDENTIALS_FOREIGN -> fail(code, "the broker does not trust the authority of " + own);
            case CREDENTIALS_EXPIRED -> fail(code, own + " has expired or is not valid yet, by the broker's clock");
            default -> fail(ErrorCode.FRAME_INVALID, "the broker ended the TLS handshake");
        }
    }
}
