package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The keys and certificates of a PEM file. Line ends, indentation, UTF-16 and text between the blocks do not matter.
 * Errors are {@link TransportException}s whose subject is "it", and never quote the file.
 */
public final class Pem
{
    private static final String KEY = "PRIVATE KEY";
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final int LINE_LENGTH = 64;

    private final String text;

    public Pem(final byte[] bytes)
    {
        text = new String(bytes, StandardCharsets.UTF_8).replace("\0", "").replaceAll("[\\s\\h]+", " ");
    }

    public static String encode(final PrivateKey key)
    {
        return encode(KEY, key.getEncoded());
    }

    public static String encode(final X509Certificate certificate)
    {
        return encode(CERTIFICATE, der(certificate));
    }

    public List<X509Certificate> certificates()
    {
        return blocks(CERTIFICATE).stream().map(Pem::certificate).distinct().toList();
    }

    /** The principal that a certificate names, without any verification. Null if there is none, or damage. */
    public Principal claimedOwner()
    {
        try
        {
            return certificates().stream()
                .map(Authorities::principalOf).filter(Objects::nonNull).findFirst().orElse(null);
        }
        catch (final TransportException ex)
        {
            return null;
        }
    }

    /** The only private key, which has an algorithm such as "EC". */
    public PrivateKey key(final String algorithm)
    {
        final List<byte[]> keys = blocks(KEY);
        if (keys.isEmpty() && Pattern.compile("BEGIN \\w+ " + KEY).matcher(text).find())
        {
            throw invalid("its private key is encrypted or not PKCS #8; 'openssl pkcs8 -topk8 -nocrypt' converts it");
        }
        if (1 != keys.size())
        {
            throw invalid(keys.isEmpty() ? "it has no private key" : "it has more than one private key");
        }
        try
        {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(keys.get(0)));
        }
        catch (final GeneralSecurityException | RuntimeException ex)
        {
            throw invalid("its private key is damaged, or belongs to another certificate");
        }
    }

    static X509Certificate certificate(final byte[] der)
    {
        try
        {
            return (X509Certificate)CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(der));
        }
        catch (final CertificateException | RuntimeException ex)
        {
            throw damaged(CERTIFICATE);
        }
    }

    static byte[] der(final X509Certificate certificate)
    {
        try
        {
            return certificate.getEncoded();
        }
        catch (final CertificateException ex)
        {
            throw new IllegalArgumentException(ex);
        }
    }

    static TransportException invalid(final String reason)
    {
        return new TransportException(ErrorCode.CREDENTIALS_INVALID, reason);
    }

    private List<byte[]> blocks(final String label)
    {
        return Pattern.compile("-----BEGIN " + label + "-----([^-]*)(-----END " + label + "-----)?")
            .matcher(text).results().map((block) -> decode(label, block.group(1), null != block.group(2))).toList();
    }

    private static byte[] decode(final String label, final String base64, final boolean isComplete)
    {
        if (!isComplete)
        {
            throw damaged(label);
        }
        try
        {
            return Base64.getDecoder().decode(base64.replace(" ", ""));
        }
        catch (final IllegalArgumentException ex)
        {
            throw damaged(label);
        }
    }

    private static TransportException damaged(final String label)
    {
        return invalid("it has a " + label + " block that is damaged or incomplete");
    }

    private static String encode(final String label, final byte[] der)
    {
        return "-----BEGIN " + label + "-----\n" +
            Base64.getMimeEncoder(LINE_LENGTH, new byte[]{'\n'}).encodeToString(der) +
            "\n-----END " + label + "-----\n";
    }
}
