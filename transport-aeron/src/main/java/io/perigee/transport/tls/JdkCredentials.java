package io.perigee.transport.tls;

import io.perigee.transport.TransportException;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Adapts credentials to the JDK's TLS.
 */
final class JdkCredentials
{
    private JdkCredentials()
    {
    }

    static SSLContext create(final Credentials credentials)
    {
        try
        {
            final SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[]{new OwnKey(credentials)}, new TrustManager[]{new Trust(credentials)}, null);
            return context;
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** Presents the certificate whatever authorities the other end names, so that a refusal has its true reason. */
    private static final class OwnKey extends X509ExtendedKeyManager
    {
        private static final String ALIAS = "own";

        private final Credentials credentials;

        OwnKey(final Credentials credentials)
        {
            this.credentials = credentials;
        }

        @Override
        public String[] getClientAliases(final String type, final Principal[] issuers)
        {
            return null == alias(type) ? null : new String[]{ALIAS};
        }

        @Override
        public String[] getServerAliases(final String type, final Principal[] issuers)
        {
            return getClientAliases(type, issuers);
        }

        @Override
        public String chooseClientAlias(final String[] types, final Principal[] issuers, final Socket socket)
        {
            return alias(types);
        }

        @Override
        public String chooseServerAlias(final String type, final Principal[] issuers, final Socket socket)
        {
            return alias(type);
        }

        @Override
        public String chooseEngineClientAlias(final String[] types, final Principal[] issuers, final SSLEngine engine)
        {
            return alias(types);
        }

        @Override
        public String chooseEngineServerAlias(final String type, final Principal[] issuers, final SSLEngine engine)
        {
            return alias(type);
        }

        @Override
        public X509Certificate[] getCertificateChain(final String alias)
        {
            return new X509Certificate[]{credentials.certificate()};
        }

        @Override
        public PrivateKey getPrivateKey(final String alias)
        {
            return credentials.key();
        }

        private String alias(final String... types)
        {
            return Arrays.asList(types).contains(credentials.key().getAlgorithm()) ? ALIAS : null;
        }
    }

    private static final class Trust extends X509ExtendedTrustManager
    {
        private final Credentials credentials;

        Trust(final Credentials credentials)
        {
            this.credentials = credentials;
        }

        @Override
        public X509Certificate[] getAcceptedIssuers()
        {
            return credentials.authorities().toArray(X509Certificate[]::new);
        }

        @Override
        public void checkClientTrusted(final X509Certificate[] chain, final String type)
            throws CertificateException
        {
            check(chain);
        }

        @Override
        public void checkClientTrusted(final X509Certificate[] chain, final String type, final Socket socket)
            throws CertificateException
        {
            check(chain);
        }

        @Override
        public void checkClientTrusted(final X509Certificate[] chain, final String type, final SSLEngine engine)
            throws CertificateException
        {
            check(chain);
        }

        @Override
        public void checkServerTrusted(final X509Certificate[] chain, final String type)
            throws CertificateException
        {
            check(chain);
        }

        @Override
        public void checkServerTrusted(final X509Certificate[] chain, final String type, final Socket socket)
            throws CertificateException
        {
            check(chain);
        }

        @Override
        public void checkServerTrusted(final X509Certificate[] chain, final String type, final SSLEngine engine)
            throws CertificateException
        {
            check(chain);
        }

        private void check(final X509Certificate[] chain) throws CertificateException
        {
            try
            {
                credentials.verify(chain[0]);
            }
            catch (final TransportException refusal)
            {
                throw new CertificateException(refusal.getMessage(), refusal);
            }
        }
    }
}
