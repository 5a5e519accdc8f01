package io.perigee.server.command.console;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.perigee.transport.tls.CredentialsFile;

import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Gives each connection the current credentials of a file. The JDK's HTTPS server keeps its first context for ever.
 */
final class RotatingTls extends SSLContextSpi
{
    private final CredentialsFile file;

    private RotatingTls(final CredentialsFile file)
    {
        this.file = file;
    }

    /** TLS 1.3, without client certificates. */
    static HttpsConfigurator configurator(final CredentialsFile file)
    {
        final SSLContext first = file.current().sslContext();
        final SSLContext rotating = new SSLContext(new RotatingTls(file), first.getProvider(), first.getProtocol())
        {
        };
        return new HttpsConfigurator(rotating)
        {
            @Override
            public void configure(final HttpsParameters parameters)
            {
                parameters.setSSLParameters(new SSLParameters(null, new String[]{first.getProtocol()}));
            }
        };
    }

    @Override
    protected void engineInit(final KeyManager[] keys, final TrustManager[] trust, final SecureRandom random)
    {
        throw new UnsupportedOperationException("the keys come from the file");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory()
    {
        return file.current().sslContext().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory()
    {
        return file.current().sslContext().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine()
    {
        return file.current().sslContext().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(final String host, final int port)
    {
        return file.current().sslContext().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext()
    {
        return file.current().sslContext().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext()
    {
        return file.current().sslContext().getClientSessionContext();
    }
}
