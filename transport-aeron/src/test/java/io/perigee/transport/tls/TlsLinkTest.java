package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.access.Principal;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TlsLinkTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority("prod");
    private static final String BORING = "boring";

    @TempDir
    private static Path directory;
    private static CredentialsFile broker;
    private static CredentialsFile user;

    private TlsFixture fixture = new TlsFixture(1);

    @BeforeAll
    static void issue()
    {
        assertNull(TlsLibrary.obstacle());
        broker = open("broker", AUTHORITY.issue(BROKER, "b0"));
        user = open("user", AUTHORITY.issue(USER, "risk"));
    }

    @ParameterizedTest
    @CsvSource({"boring,boring", "boring,jdk", "jdk,boring", "jdk,jdk"})
    void shouldDeliverEachFrameOnceThroughBackPressureAndNewKeys(final String server, final String client)
    {
        for (int seed = 0; seed < 2; seed++)
        {
            fixture = new TlsFixture(seed);
            fixture.bytesPerKey = 200_000;
            fixture.listen(server, broker, false);
            fixture.connect(fixture.connector(client, user, false));
            fixture.echo(3_000);

            assertTrue(fixture.engineCount >= 6, "engines: " + fixture.engineCount);
            assertEquals(broker.current().identity(), fixture.link.identity());
            assertEquals(user.current().identity(), fixture.opened.get(0).identity());
            assertFalse(fixture.opened.get(0).isLocal());
            fixture.link.close();
            fixture.await(() -> fixture.closed.equals(fixture.opened));
        }
    }

    @Test
    void shouldEndLinkWhoseClientNeverRenewsItsKey()
    {
        fixture.connect(fixture.connector(BORING, user, false));
        fixture.bytesPerKey = 10_000;
        fixture.listen(BORING, broker, false);
        fixture.frameCount = 1_000;

        fixture.await(fixture.link::isClosed);
        assertTrue(fixture.served.size() < 500);
    }

    @ParameterizedTest
    @ValueSource(strings = {BORING, "jdk"})
    void shouldRefuseForeignAndExpiredCertificatesAtBothEnds(final String engine)
    {
        assertRefused(engine, broker, foreign("prod", USER), ErrorCode.CREDENTIALS_FOREIGN, "does not trust");
        fixture.await(() -> fixture.refusals.contains(ErrorCode.CREDENTIALS_FOREIGN));
        assertRefused(engine, foreign("prod", BROKER), user, ErrorCode.CREDENTIALS_FOREIGN, "not signed");
        assertRefused(engine, broker, foreign("test", USER), ErrorCode.CREDENTIALS_FOREIGN, "prod, not to test");
        assertRefused(engine, broker, expired(USER), ErrorCode.CREDENTIALS_EXPIRED, "user old has expired");
        assertRefused(engine, expired(BROKER), user, ErrorCode.CREDENTIALS_EXPIRED, "broker old expired at");
    }

    @Test
    void shouldRefusePlainLinkWithExplanation()
    {
        fixture.listen(BORING, broker, false);
        fixture.connect(null);
        fixture.frameCount = 5;

        fixture.await(fixture.link::isClosed);
        assertEquals(List.of(), fixture.opened);
        assertEquals(List.of(ErrorCode.CREDENTIALS_REQUIRED), fixture.refusals);
        assertTrue(fixture.echoed.get(0).endsWith(ErrorCode.CREDENTIALS_REQUIRED.sentence()));
    }

    @Test
    void shouldAcceptPlainLinkWhileOptional()
    {
        fixture.listen(BORING, broker, true);
        fixture.connect(null);
        fixture.echo(50);

        assertNull(fixture.opened.get(0).identity());
    }

    @Test
    void shouldEndSilentLink()
    {
        fixture.listen(BORING, broker, false);
        fixture.connect(null);

        fixture.await(() -> fixture.link.isClosed() && !fixture.refusals.isEmpty());
        assertEquals(List.of(ErrorCode.SESSION_EXPIRED), fixture.refusals);
    }

    @Test
    void shouldEndEndlessHandshake()
    {
        final UnsafeBuffer part = new UnsafeBuffer(new byte[1024]);
        TlsLayout.putHeader(part, 0, 0, TlsLayout.FLIGHT_PART);
        fixture.damage = (frame) -> Collections.nCopies(17, part.byteArray());
        fixture.listen(BORING, broker, false);
        fixture.connect(fixture.connector(BORING, user, false));

        fixture.await(fixture.link::isClosed);
        assertEquals(List.of(ErrorCode.FRAME_INVALID), fixture.refusals);
    }

    @Test
    void shouldNeverFallBackToPlainLink()
    {
        final TlsConnector connector = meetBrokerWithoutTls(false);
        assertEquals(ErrorCode.SERVER_NOT_SECURED, fixture.link.fault());

        fixture.connect(connector);
        assertNotSame(fixture.carrier, fixture.link);
    }

    @Test
    void shouldFallBackForOneLinkWhileOptional()
    {
        final TlsConnector connector = meetBrokerWithoutTls(true);
        assertEquals(ErrorCode.VERSION_UNSUPPORTED, fixture.link.fault());

        fixture.connect(connector);
        assertSame(fixture.carrier, fixture.link);
        fixture.connect(connector);
        assertNotSame(fixture.carrier, fixture.link);
    }

    @Test
    void shouldUseReplacedFileForNewLinks()
    {
        final TlsConnector connector = fixture.connector(BORING, open("new", AUTHORITY.issue(USER, "risk")), false);
        fixture.listen(BORING, broker, false);
        fixture.connect(connector);
        fixture.echo(1);
        assertFalse(fixture.link.isOutdated());

        open("new", AUTHORITY.issue(USER, "risk"));
        assertTrue(fixture.link.isOutdated());
        fixture.echo(1);
        fixture.connect(connector);
        fixture.echo(1);
        assertNotEquals(fixture.opened.get(0).identity().serial(), fixture.opened.get(1).identity().serial());
    }

    @ParameterizedTest
    @CsvSource({"boring,120", "jdk,24"})
    void shouldDeliverNoFrameAfterDamage(final String engine, final int seeds)
    {
        for (int seed = 0; seed < seeds; seed++)
        {
            final int victim = seed % 6;
            final AtomicInteger number = new AtomicInteger();
            fixture = new TlsFixture(seed);
            fixture.damage =
                (frame) -> victim == number.getAndIncrement() ? damage(frame, fixture.random) : List.of(frame);
            fixture.listen(engine, broker, false);
            fixture.connect(fixture.connector(BORING, user, false));
            fixture.frameCount = 200;

            // An engine may ignore the version in the header of a record.
            fixture.await(() -> fixture.link.isClosed() || 200 == fixture.served.size());
            assertEquals(fixture.sent.subList(0, fixture.served.size()), fixture.served, "seed " + seed);
        }
    }

    @Test
    void shouldNoticeLostRecordsBeforeNewKey()
    {
        final AtomicInteger flights = new AtomicInteger();
        fixture.bytesPerKey = 50_000;
        fixture.listen(BORING, broker, false);
        fixture.connect(fixture.connector(BORING, user, false));
        fixture.echo(1);
        fixture.damage = (frame) ->
        {
            flights.addAndGet(TlsLayout.FLIGHT_END == TlsLayout.type(new UnsafeBuffer(frame), 0, frame.length) ? 1 : 0);
            return 2 == flights.get() && 1 == frame[0] ? List.of() : List.of(frame);
        };
        fixture.frameCount = 2_000;

        fixture.await(fixture.link::isClosed);
        assertEquals(2, flights.get());
        assertEquals(fixture.sent.subList(0, fixture.served.size()), fixture.served);
    }

    private static List<byte[]> damage(final byte[] frame, final RandomGenerator random)
    {
        final byte[] altered = frame.clone();
        altered[random.nextInt(random.nextBoolean() ? 16 : frame.length)] ^= (byte)(1 << random.nextInt(8));
        return switch (random.nextInt(6))
        {
            case 0 -> List.of();
            case 1 -> List.of(frame, frame);
            case 2 -> List.of(Arrays.copyOf(frame, random.nextInt(frame.length)));
            case 3 -> List.of(Arrays.copyOf(frame, frame.length + random.nextInt(1, 30_000)));
            default -> List.of(altered);
        };
    }

    private TlsConnector meetBrokerWithoutTls(final boolean isOptional)
    {
        final TlsConnector connector = fixture.connector(BORING, user, isOptional);
        fixture.damage = List::of;
        fixture.connect(connector);
        fixture.await(() -> !fixture.served.isEmpty());
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[128]);
        final int length = new ErrorReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .status(ErrorCode.FRAME_INVALID.status()).explanation("").limit();
        fixture.await(() -> fixture.opened.get(0).offer(frame, 0, length, frame, 0, 0) > 0);
        fixture.await(fixture.link::isClosed);
        return connector;
    }

    private void assertRefused(
        final String engine,
        final CredentialsFile server,
        final CredentialsFile client,
        final ErrorCode code,
        final String cause)
    {
        fixture = new TlsFixture(1);
        fixture.listen(engine, server, true);
        fixture.connect(fixture.connector(engine, client, true));

        fixture.await(fixture.link::isClosed);
        assertTrue(fixture.link.explanation().contains(cause), fixture.link.explanation());
        assertEquals(code, fixture.link.fault());
        assertEquals(List.of(), fixture.opened);
    }

    /** Trusts the right authority, too. */
    private static CredentialsFile foreign(final String cluster, final Principal.Kind kind)
    {
        return open("foreign", new TestAuthority(cluster).issue(kind, "other") + AUTHORITY.certificate());
    }

    /** Of a process whose clock is late. */
    private static CredentialsFile expired(final Principal.Kind kind)
    {
        final Instant expiry = Instant.now().minusSeconds(60);
        return new CredentialsFile(TestAuthority.write(directory.resolve("old"), AUTHORITY.issue(kind, "old", expiry)),
            expiry.minusSeconds(60)::toEpochMilli, (warning) -> {});
    }

    private static CredentialsFile open(final String name, final String text)
    {
        return new CredentialsFile(
            TestAuthority.write(directory.resolve(name), text), SystemEpochClock.INSTANCE, (warning) -> {});
    }
}
