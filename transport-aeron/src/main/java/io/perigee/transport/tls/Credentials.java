package io.perigee.transport.tls;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.EpochClock;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * A private key, its certificate, and the trusted authorities. Thread-safe.
 */
public final class Credentials
{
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
        checkKey();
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

    private void checkKey()
    {
        final String algorithm = switch (key.getAlgorithm())
        {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> throw Pem.invalid("its key is of type " + key.getAlgorithm() + ", but must be EC or RSA");
        };
        if (!isKeyOfCertificate(algorithm))
        {
            throw Pem.invalid("its private key belongs to another certificate");
        }
    }

    private boolean isKeyOfCertificate(final String algorithm)
    {
        try
        {
            final Signature signature = Signature.getInstance(algorithm);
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
