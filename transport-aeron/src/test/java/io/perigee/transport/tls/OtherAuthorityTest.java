package io.perigee.transport.tls;

import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Credentials of a company's authority work with both engines, or their file is refused. */
class OtherAuthorityTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"EC,384,1", "RSA,2048,1", "EC,256,620"})
    void shouldConnect(final String algorithm, final int bits, final int hostCount) throws GeneralSecurityException
    {
        final CredentialsFile file = open(algorithm, bits, 2, hostCount);
        for (final List<String> engines : List.of(List.of("boring", "jdk"), List.of("jdk", "boring")))
        {
            final TlsFixture fixture = new TlsFixture(1);
            fixture.listen(engines.get(0), file, false);
            fixture.connect(fixture.connector(engines.get(1), file, false));
            fixture.echo(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"EC,521,2,1,P-384", "RSA,1024,2,1,2048", "Ed25519,255,2,1,P-256", "EC,256,2,700,4 KiB",
        "EC,256,-2,1,cannot be revoked"})
    void shouldNameTheCause(
        final String algorithm, final int bits, final long serial, final int hostCount, final String cause)
    {
        final String message =
            assertThrows(TransportException.class, () -> open(algorithm, bits, serial, hostCount)).getMessage();
        assertTrue(message.contains(cause), message);
    }

    private CredentialsFile open(final String algorithm, final int bits, final long serial, final int hostCount)
        throws GeneralSecurityException
    {
        final KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
        keys.initialize(bits);
        final String text = new TestAuthority("prod").issue(
            Principal.Kind.BROKER, "b0", Instant.now().plusSeconds(3600), keys.generateKeyPair(), serial, hostCount);
        return new CredentialsFile(
            TestAuthority.write(directory.resolve("b0.pem"), text), SystemEpochClock.INSTANCE, (warning) -> {});
    }
}
