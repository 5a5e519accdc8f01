package io.perigee.server.access;

import io.perigee.protocol.access.Principal;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import static io.perigee.server.access.SecretFile.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AuthorityTest
{
    @TempDir
    static Path directory;
    private static Authority authority;

    @TempDir
    Path other;

    @BeforeAll
    static void init()
    {
        Authority.init(directory, "1_prod-");
        authority = Authority.open(directory);
    }

    @Test
    void shouldCreateAnAdminForAYear() throws IOException
    {
        final Credentials admin = read(directory.resolve(Authority.ADMIN_FILE));

        assertEquals("perigee://1_prod-/admin/admin", admin.identity().principal().uri());
        assertEquals(364, Duration.ofMillis(admin.identity().expiryMs() - System.currentTimeMillis()).toDays());
        assertTrue(admin.certificate().getNotBefore().toInstant().isBefore(Instant.now().minusSeconds(600)));
        assertEquals("rw-------", mode(directory.resolve(Authority.KEY_FILE)));
    }

    @Test
    void shouldRefuseHostsThatMakeACertificateTooLong()
    {
        final List<String> hosts = IntStream.range(0, 32).mapToObj((i) -> "host.".repeat(40) + "h" + i).toList();

        assertTrue(assertThrows(CommandException.class,
            () -> authority.issue(Principal.Kind.BROKER, "b0", 1, hosts, List.of())).getMessage().contains("together"));
    }

    @Test
    void shouldIssueAndListCredentialsWithHostsAndASecondAuthority() throws Exception
    {
        final TestAuthority former = new TestAuthority("1_prod-");
        final Path formerUser = former.issue(other, Principal.Kind.USER, "old");
        final Authority.Issued issued = authority.issue(Principal.Kind.BROKER, "b.0", 2,
            List.of("b0.example", " 192.0.2.1", "::1"), Authority.readAuthorities(formerUser));
        SecretFile.write(other.resolve("b0.pem"), issued.text());

        final Credentials broker = read(other.resolve("b0.pem"));
        assertEquals(issued.identity(), read(directory.resolve(Authority.ADMIN_FILE)).verify(broker.certificate()));
        assertEquals("old", broker.verify(read(formerUser).certificate()).principal().name());
        assertEquals(List.of("b0.example", "192.0.2.1", "0:0:0:0:0:0:0:1", "localhost", "127.0.0.1"),
            broker.certificate().getSubjectAlternativeNames().stream().skip(1).map((name) -> name.get(1)).toList());
        assertTrue(new IssuedList(directory).read("1_prod-").contains(issued.identity()));
    }

    @Test
    void shouldNeverOverwriteAnAuthority() throws IOException
    {
        final String key = Files.readString(directory.resolve(Authority.KEY_FILE));

        assertRefused("never overwritten", () -> Authority.init(directory, "prod"));
        assertEquals(key, Files.readString(directory.resolve(Authority.KEY_FILE)));
    }

    @Test
    void shouldRejectNamesThatWouldChangeTheCertificate()
    {
        assertRefused("not a valid cluster name", () -> Authority.init(other, "a,O=b"));
        assertRefused("not a valid name", () -> authority.issue(Principal.Kind.USER, "a/b"));
        assertRefused("1 to 3650", () -> authority.issue(Principal.Kind.USER, "a", 0, List.of(), List.of()));
        for (final String host : List.of("", "a,dns:b", "a:80", "*.example", "1.2.3.256", "a..b", ":::"))
        {
            assertRefused("no host name", () -> authority.issue(Principal.Kind.USER, "a", 1, List.of(host), List.of()));
        }
    }

    @Test
    void shouldRefuseAMissingPublicOrForeignKey() throws IOException
    {
        assertRefused("there is no authority.key", () -> Authority.open(other));

        Files.copy(directory.resolve(Authority.CERTIFICATE_FILE), other.resolve(Authority.CERTIFICATE_FILE));
        final Path key = Files.copy(directory.resolve(Authority.ADMIN_FILE), other.resolve(Authority.KEY_FILE));
        assertRefused("does not belong", () -> Authority.open(other).issue(Principal.Kind.USER, "a"));

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertRefused("all users can read", () -> Authority.open(other));
    }

    @ParameterizedTest
    @CsvSource({"rw-r-----,rw-r-----", "rw-r--r--,rw-------"})
    void shouldReplaceTheTargetOfALinkAndKeepASafeMode(final String before, final String after) throws IOException
    {
        final Path file = Files.writeString(other.resolve("file"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));

        SecretFile.write(Files.createSymbolicLink(other.resolve("link"), file), "new");

        assertEquals("new", Files.readString(file));
        assertEquals(after, mode(file));
        assertEquals(Set.of("file", "link"), Set.of(other.toFile().list()));
    }

    private static String mode(final Path file) throws IOException
    {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static void assertRefused(final String cause, final Runnable action)
    {
        final String message = assertThrows(CommandException.class, action::run).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
