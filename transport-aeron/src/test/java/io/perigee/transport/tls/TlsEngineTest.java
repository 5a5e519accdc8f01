package io.perigee.transport.tls;

import io.perigee.protocol.access.Principal;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TlsEngineTest
{
    private final Credentials credentials = new Credentials(
        new Pem(new TestAuthority("prod").issue(Principal.Kind.BROKER, "b0").getBytes(StandardCharsets.UTF_8)),
        SystemEpochClock.INSTANCE);

    @ParameterizedTest
    @CsvSource({"true,TLSv1.2,protocol", "false,TLSv1.2,protocol", "true,TLSv1.3,certific", "false,TLSv1.3,certific"})
    void shouldRefuseOldTlsAndClientWithoutCertificate(final boolean isJdk, final String protocol, final String cause)
        throws IOException, GeneralSecurityException
    {
        final SSLEngine client = anonymousClient(protocol);
        try (TlsEngine server =
            isJdk ? new JdkEngine(credentials, true) : TlsLibrary.factory().create(credentials, true))
        {
            final SSLException refusal = assertThrows(SSLException.class,
                () -> server.handshake(answer(client, server.handshake(answer(client, new byte[0])))));

            assertTrue(refusal.getMessage().matches("(?i).*" + cause + ".*"), refusal.getMessage());
            assertNull(server.peer());
        }
    }

    private SSLEngine anonymousClient(final String protocol) throws IOException, GeneralSecurityException
    {
        final KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        authorities.setCertificateEntry("prod", credentials.authorities().get(0));
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        final SSLContext context = SSLContext.getInstance(protocol);
        context.init(null, trust.getTrustManagers(), null);
        final SSLEngine client = context.createSSLEngine();
        client.setUseClientMode(true);
        client.beginHandshake();
        return client;
    }

    private static byte[] answer(final SSLEngine client, final byte[] flight) throws SSLException
    {
        final ByteBuffer input = ByteBuffer.wrap(flight);
        final ByteBuffer output = ByteBuffer.allocate(2 * Scratch.LENGTH);
        while (input.hasRemaining() || HandshakeStatus.NEED_WRAP == client.getHandshakeStatus() ||
            HandshakeStatus.NEED_TASK == client.getHandshakeStatus())
        {
            switch (client.getHandshakeStatus())
            {
                case NEED_TASK -> client.getDelegatedTask().run();
                case NEED_WRAP -> client.wrap(ByteBuffer.allocate(0), output);
                default -> client.unwrap(input, ByteBuffer.allocate(Scratch.LENGTH));
            }
        }
        return Arrays.copyOf(output.array(), output.position());
    }
}
