package io.perigee.transport.tcp;

import io.perigee.protocol.access.Principal;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.Pem;
import io.perigee.transport.tls.TestAuthority;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Credentials that trust an authority, and that its servers must refuse.
 */
public final class BadCredentials
{
    private BadCredentials()
    {
    }

    public static Credentials foreign(final TestAuthority trusted, final Principal.Kind kind, final String name)
    {
        return parse(new TestAuthority("prod").issue(kind, name) + trusted.certificate(), 0);
    }

    /** Their own clock is late, so that only the server notices. */
    public static Credentials expired(final TestAuthority trusted, final Principal.Kind kind, final String name)
    {
        return parse(trusted.issue(kind, name, Instant.now().minusSeconds(60)), TimeUnit.DAYS.toMillis(1));
    }

    /** TLS without a certificate. */
    public static SSLContext none(final TestAuthority trusted) throws GeneralSecurityException, IOException
    {
        final KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", pem(trusted.certificate()).certificates().get(0));
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private static Credentials parse(final String text, final long lateMs)
    {
        return new Credentials(pem(text), () -> System.currentTimeMillis() - lateMs);
    }

    private static Pem pem(final String text)
    {
        return new Pem(text.getBytes(StandardCharsets.US_ASCII));
    }
}
