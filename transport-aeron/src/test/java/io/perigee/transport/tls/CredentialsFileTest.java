package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import static io.perigee.protocol.ErrorCode.CREDENTIALS_EXPIRED;
import static io.perigee.protocol.ErrorCode.CREDENTIALS_FOREIGN;
import static io.perigee.protocol.ErrorCode.CREDENTIALS_INVALID;
import static io.perigee.protocol.access.Principal.Kind.ADMIN;
import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CredentialsFileTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority("prod");
    private static final String TEXT = AUTHORITY.issue(USER, "risk");
    private static final String KEY = TEXT.substring(0, TEXT.indexOf("-----BEGIN CERT"));

    private final List<String> warnings = new ArrayList<>();
    @TempDir
    private Path directory;

    @Test
    void shouldRefuseCertificateForOtherUses()
    {
        final TestAuthority encipherOnly = new TestAuthority("prod").withExtension("0603551d0f", "03020520");
        final TestAuthority servers = new TestAuthority("prod").withExtension("0603551d25", "300a06082b06010505070301");
        final TestAuthority clients = new TestAuthority("prod").withExtension("0603551d25", "300a06082b06010505070302");

        assertRefused(write(encipherOnly.issue(USER, "risk")), CREDENTIALS_INVALID, "digitalSignature");
        assertRefused(write(servers.issue(USER, "risk")), CREDENTIALS_INVALID, "clientAuth");
        assertRefused(write(clients.issue(BROKER, "b0")), CREDENTIALS_INVALID, "serverAuth");
        open(write(servers.issue(BROKER, "b0")));
        open(write(clients.issue(USER, "risk")));
    }

    @Test
    void shouldReadFilesAsPeopleSaveThem()
    {
        final Identity clean = parse(TEXT.getBytes(StandardCharsets.UTF_8));
        assertEquals("perigee://prod/user/risk", clean.principal().uri());
        for (final String text : List.of(TEXT.replace("\n", "\r\n"), TEXT.replace('\n', '\r'), '\uFEFF' + TEXT,
            TEXT.indent(4), TEXT.strip(), TEXT.replace('\n', ' '), "# risk\n" + TEXT, TEXT.replace(KEY, "") + KEY))
        {
            assertEquals(clean, parse(text.getBytes(StandardCharsets.UTF_8)));
            assertEquals(clean, parse(text.getBytes(StandardCharsets.UTF_16LE)));
        }
    }

    @Test
    void shouldNameTheCauseOfUnusableFile() throws IOException
    {
        final String withoutAuthority = TEXT.replace(AUTHORITY.certificate(), "");
        assertRefused(directory.resolve("none"), CREDENTIALS_INVALID, "does not exist");
        assertRefused(directory, CREDENTIALS_INVALID, "not a regular file");
        assertRefused(write(""), CREDENTIALS_INVALID, "empty");
        assertRefused(write(TEXT.repeat(400)), CREDENTIALS_INVALID, "256 KiB");
        assertRefused(write(KEY), CREDENTIALS_INVALID, "no certificate");
        assertRefused(write(TEXT.replace(KEY, "")), CREDENTIALS_INVALID, "no private key");
        assertRefused(write(TEXT.replace("PRIVATE", "EC PRIVATE")), CREDENTIALS_INVALID, "openssl pkcs8");
        assertRefused(write(TEXT.substring(0, TEXT.length() - 50)), CREDENTIALS_INVALID, "incomplete");
        assertRefused(write(KEY + AUTHORITY.issue(USER, "risk").substring(KEY.length())),
            CREDENTIALS_INVALID, "another certificate");
        assertRefused(write(withoutAuthority), CREDENTIALS_INVALID, "of its authority");
        assertRefused(
            write(withoutAuthority + new TestAuthority("prod").certificate()), CREDENTIALS_FOREIGN, "not signed");
        assertRefused(
            write(AUTHORITY.issue(USER, "risk", Instant.now().minusSeconds(5))), CREDENTIALS_EXPIRED, "expired at");
        assertRefused(Files.setPosixFilePermissions(write(TEXT), PosixFilePermissions.fromString("rw-r--r--")),
            CREDENTIALS_INVALID, "chmod 600");
    }

    @Test
    void shouldKeepFormerCredentialsUntilChangedFileIsValid()
    {
        final CredentialsFile file = open(write(TEXT));
        final Credentials first = file.current();
        assertSame(first, file.refresh());

        write(KEY);
        assertSame(first, file.refresh());
        assertSame(first, file.refresh());
        write(AUTHORITY.issue(ADMIN, "risk"));
        assertSame(first, file.refresh());
        assertEquals(2, warnings.size(), warnings.toString());

        write(AUTHORITY.issue(USER, "risk"));
        assertNotEquals(first.identity().serial(), file.refresh().identity().serial());
    }

    @Test
    void shouldNeverReadAnotherPrincipalFromDamagedFile()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final byte[] bytes = TEXT.getBytes(StandardCharsets.UTF_8);
            bytes[random.nextInt(bytes.length)] = (byte)random.nextInt(32, 128);
            try
            {
                final int length = 0 == seed % 4 ? random.nextInt(bytes.length) : bytes.length;
                assertEquals("user risk", parse(Arrays.copyOf(bytes, length)).principal().toString(), "seed " + seed);
            }
            catch (final TransportException refusal)
            {
                assertFalse(refusal.getMessage().matches(".*[A-Za-z0-9+]{20}.*"), "seed " + seed);
            }
        }
    }

    private void assertRefused(final Path file, final ErrorCode code, final String cause)
    {
        final TransportException refusal = assertThrows(TransportException.class, () -> open(file));
        assertTrue(refusal.getMessage().contains(cause), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(file.toString()));
        assertEquals(code, refusal.code());
    }

    private static Identity parse(final byte[] bytes)
    {
        return new Credentials(new Pem(bytes), SystemEpochClock.INSTANCE).identity();
    }

    private Path write(final String text)
    {
        return TestAuthority.write(directory.resolve("risk.pem"), text);
    }

    private CredentialsFile open(final Path file)
    {
        return new CredentialsFile(file, SystemEpochClock.INSTANCE, warnings::add);
    }
}
