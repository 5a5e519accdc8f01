package io.perigee.transport.tls;

import io.perigee.protocol.access.Principal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;

/**
 * Issues credentials in milliseconds, where keytool takes a second. All certificates also name 127.0.0.1.
 */
public final class TestAuthority
{
    private static final int SEQUENCE = 0x30;
    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
    private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");
    private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
    private static final String LOOPBACK = "87047f000001";
    private static final Duration YEAR = Duration.ofDays(365);
    private static final AtomicLong SERIALS = new AtomicLong(0x1a00_0000_0000_0000L);

    private final String cluster;
    private final KeyPair keys = newKeys();
    private final String certificate;
    private byte[] furtherExtension = {};

    public TestAuthority(final String cluster)
    {
        this.cluster = cluster;
        certificate = sign(cluster + " authority", keys, 1, Instant.now().plus(YEAR.multipliedBy(5)), IS_AUTHORITY);
    }

    /** Write a file that only its owner can read. */
    public static Path write(final Path file, final String text)
    {
        try
        {
            return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rw-------"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** The authority's certificate as PEM. Credentials to which it is appended trust this authority, too. */
    public String certificate()
    {
        return certificate;
    }

    /** Write credentials for a year into a new file of a directory. */
    public Path issue(final Path directory, final Principal.Kind kind, final String name)
    {
        return write(directory.resolve(name + "-" + SERIALS.incrementAndGet() + ".pem"), issue(kind, name));
    }

    public String issue(final Principal.Kind kind, final String name)
    {
        return issue(kind, name, Instant.now().plus(YEAR));
    }

    /** The text of credentials whose validity has started a year ago. */
    public String issue(final Principal.Kind kind, final String name, final Instant expiry)
    {
        return issue(kind, name, expiry, newKeys(), SERIALS.incrementAndGet(), 1);
    }

    /** As another authority might issue them. Each host takes 6 bytes. */
    String issue(
        final Principal.Kind kind,
        final String name,
        final Instant expiry,
        final KeyPair own,
        final long serial,
        final int hostCount)
    {
        final byte[] hosts = hex(LOOPBACK.repeat(hostCount));
        final byte[] uri = der(0x86, new Principal(cluster, kind, name).uri().getBytes(StandardCharsets.US_ASCII));
        final byte[] names = der(SEQUENCE, ALTERNATIVE_NAMES, der(0x04, der(SEQUENCE, uri, hosts)));
        return Pem.encode(own.getPrivate()) + sign(name, own, serial, expiry, names) + certificate;
    }

    /** Add an extension to later certificates; both arguments are DER in hexadecimal digits. */
    TestAuthority withExtension(final String id, final String value)
    {
        furtherExtension = der(SEQUENCE, hex(id), der(0x04, hex(value)));
        return this;
    }

    private String sign(
        final String name, final KeyPair subject, final long serial, final Instant expiry, final byte[] extension)
    {
        final byte[] body = der(SEQUENCE,
            VERSION_3,
            der(0x02, BigInteger.valueOf(serial).toByteArray()),
            ECDSA_WITH_SHA256,
            new X500Principal("CN=" + cluster + " authority").getEncoded(),
            der(SEQUENCE, time(Instant.now().minus(YEAR)), time(expiry)),
            new X500Principal("CN=" + name).getEncoded(),
            subject.getPublic().getEncoded(),
            der(0xa3, der(SEQUENCE, extension, furtherExtension)));
        try
        {
            final Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(body);
            return Pem.encode(
                Pem.certificate(der(SEQUENCE, body, ECDSA_WITH_SHA256, der(0x03, new byte[1], signature.sign()))));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static KeyPair newKeys()
    {
        try
        {
            final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static byte[] time(final Instant instant)
    {
        return der(0x18, DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC).format(instant)
            .getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] der(final int tag, final byte[]... parts)
    {
        final ByteArrayOutputStream contents = new ByteArrayOutputStream();
        for (final byte[] part : parts)
        {
            contents.writeBytes(part);
        }
        final int length = contents.size();
        final String header = length < 0x80 ? "%02x%02x" : length < 0x100 ? "%02x81%02x" : "%02x82%04x";
        return hex(header.formatted(tag, length) + HexFormat.of().formatHex(contents.toByteArray()));
    }

    private static byte[] hex(final String digits)
    {
        return HexFormat.of().parseHex(digits);
    }
}
