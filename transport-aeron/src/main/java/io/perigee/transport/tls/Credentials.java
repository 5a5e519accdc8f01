package io.perigee.transport.tls;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.EpochClock;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * A private key, its certificate, and the trusted authorities. Thread-safe.
 */
public final class Credentials
{
    /** A {@link Handshake} has room for three: the session ticket of the JDK repeats those of both ends. */
    private static final int MAX_CERTIFICATE_KIB = 4;

    private final PrivateKey key;
    private final X509Certificate certificate;
    private final Authorities authorities;
    private final EpochClock clock;
    private final Identity identity;
    private SSLContext sslContext;

    /** @throws TransportException if they are incomplete, do not fit together, or have expired. */
    public Credentials(final Pem pem, final EpochClock clock)
    {
        final List<X509Certificate> all = pem.certificates();
        final List<X509Certificate> own = all.stream().filter((one) -> one.getBasicConstraints() < 0).toList();
        if (1 != own.size())
        {
            throw Pem.invalid(all.isEmpty() ? "it has no certificate in the PEM format" :
                own.isEmpty() ? "it has only the certificate of an authority" : "it has several identities");
        }
        this.clock = clock;
        certificate = own.get(0);
        key = pem.key(certificate.getPublicKey().getAlgorithm());
        checkUsable();
        authorities = new Authorities(all.stream().filter((one) -> certificate != one).toList());
        if (authorities.certificates().isEmpty())
        {
            throw Pem.invalid("it lacks the certificate of its authority");
        }
        final Principal principal = Authorities.principalOf(certificate);
        identity = authorities.verify(certificate, null == principal ? "" : principal.cluster(), clock.time());
    }

    public Identity identity()
    {
        return identity;
    }

    public X509Certificate certificate()
    {
        return certificate;
    }

    public List<X509Certificate> authorities()
    {
        return authorities.certificates();
    }

    /**
     * Check the certificate of another process: authority, cluster and time. Revocation is left to the caller.
     *
     * @throws TransportException with the reason for a refusal.
     */
    public Identity verify(final X509Certificate other)
    {
        return authorities.verify(other, identity.principal().cluster(), clock.time());
    }

    /**
     * The JDK's TLS with these credentials. It accepts the certificates that {@link #verify} accepts, whatever their
     * host names; that exception is a cause of a failed handshake. A resumed session skips the check, so call
     * {@link #verify} after each handshake.
     */
    public synchronized SSLContext sslContext()
    {
        sslContext = null == sslContext ? JdkCredentials.create(this) : sslContext;
        return sslContext;
    }

    PrivateKey key()
    {
        return key;
    }

    /** Otherwise a file would be accepted, and each handshake would fail without naming the cause. */
    private void checkUsable()
    {
        if (!isSupported(certificate.getPublicKey()))
        {
            throw Pem.invalid("its key must be EC with P-256 or P-384, or RSA with 2048 to 8192 bits");
        }
        if (!isKeyOfCertificate())
        {
            throw Pem.invalid("its private key belongs to another certificate");
        }
        if (Pem.der(certificate).length > MAX_CERTIFICATE_KIB * 1024)
        {
            throw Pem.invalid("its certificate is longer than " + MAX_CERTIFICATE_KIB + " KiB; give it fewer names");
        }
    }

    /** BoringSSL accepts no signature with P-521. */
    private static boolean isSupported(final PublicKey key)
    {
        if (key instanceof RSAKey rsa && "RSA".equals(key.getAlgorithm()))
        {
            return rsa.getModulus().bitLength() >= 2048 && rsa.getModulus().bitLength() <= 8192;
        }
        return key instanceof ECKey ec && List.of(256, 384).contains(ec.getParams().getOrder().bitLength());
    }

    private boolean isKeyOfCertificate()
    {
        try
        {
            final Signature signature =
                Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(key);
            final byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        }
        catch (final GeneralSecurityException | RuntimeException ex)
        {
            return false;
        }
    }
}
