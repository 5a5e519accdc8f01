package io.perigee.gateway.access;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.Credentials;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Starts TLS 1.3 if a connection starts with a handshake, and then leaves the pipeline. */
final class TlsDetector extends ByteToMessageDecoder
{
    /** As the first byte of a frame, it would announce more than 16 MiB. */
    private static final byte HANDSHAKE = 0x16;
    private static final AttributeKey<Identity> IDENTITY = AttributeKey.valueOf(Identity.class.getName());

    private final Credentials credentials;
    private final Executor workers;

    TlsDetector(final Credentials credentials, final Executor workers)
    {
        this.credentials = credentials;
        this.workers = workers;
    }

    static boolean isEncrypted(final Channel channel)
    {
        return null != channel.pipeline().get(SslHandler.class);
    }

    /** Null unless the client has presented a certificate. */
    static Identity identity(final Channel channel)
    {
        return channel.attr(IDENTITY).get();
    }

    @Override
    protected void decode(final ChannelHandlerContext context, final ByteBuf input, final List<Object> output)
    {
        if (HANDSHAKE != input.getByte(input.readerIndex()))
        {
            context.pipeline().remove(this);
            return;
        }

        final SSLEngine engine = credentials.sslContext().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[]{ "TLSv1.3" });
        engine.setWantClientAuth(true);

        final SslHandler tls = new SslHandler(engine, workers);
        context.pipeline().addAfter(context.name(), null, tls);
        tls.handshakeFuture().addListener(
            (handshake) -> context.channel().attr(IDENTITY).set(handshake.isSuccess() ? verify(engine) : null));
        context.pipeline().remove(this);
    }

    private Identity verify(final SSLEngine engine)
    {
        try
        {
            return credentials.verify((X509Certificate)engine.getSession().getPeerCertificates()[0]);
        }
        catch (final SSLPeerUnverifiedException | TransportException ex)
        {
            return null;
        }
    }
}
