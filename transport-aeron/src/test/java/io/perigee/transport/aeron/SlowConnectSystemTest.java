package io.perigee.transport.aeron;

import io.perigee.process.Deadline;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionOptions;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The connect timeout at a broker that is busy with other clients. */
@Tag("system")
class SlowConnectSystemTest
{
    private static final Duration THREE_SETUP_INTERVALS = Duration.ofMillis(300);

    private final CachedNanoClock clock = new CachedNanoClock();
    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final long timeoutNs = pair.clientContext.get(AeronClientContext.CONNECT_TIMEOUT);
    private BrokerSession session;

    @BeforeEach
    void before(@TempDir final Path directory)
    {
        pair.clientContext.nanoClock(clock);
        pair.serverContext.nanoClock(() -> 0);
        pair.secure(directory).launch();
        session = new BrokerSession(
            new SessionOptions(pair.client, clock, () -> 1, "slow", 1, timeoutNs, timeoutNs, timeoutNs, false),
            Lane.REQUEST, (templateId, buffer, offset) -> FrameAction.CONTINUE);
        session.connect(pair.server.address(), "b0", clock.nanoTime());
        pair.await("the stream", () ->
        {
            pollAfter(0);
            return 1 == pair.logs("images");
        });
    }

    @AfterEach
    void after()
    {
        pair.close();
    }

    @Test
    void shouldEndAtTheTimeoutIfOnlyTheMediaDriverAnswers()
    {
        pollAfter(timeoutNs + 1);
        assertTrue(session.isIdle());
    }

    @Test
    void shouldFinishAnAcceptedLinkAfterTheTimeoutButNotWaitForEver()
    {
        awaitAcceptance();
        pollAfter(2 * timeoutNs);
        pair.await("the Connect frame", () ->
        {
            assertFalse(session.isIdle(), session::endExplanation);
            pollAfter(0);
            pair.pollServer();
            return !pair.recorder.frames.isEmpty();
        });

        pollAfter(timeoutNs);
        assertTrue(session.isIdle());
    }

    @Test
    void shouldEndAnAcceptedLinkThatNeverOpens()
    {
        awaitAcceptance();
        pollAfter(3 * timeoutNs + 1);
        assertTrue(session.isIdle());
    }

    @Test
    void shouldLeaveNoStreamAtTheBrokerForAnAbandonedLink()
    {
        // Nothing listens on this lane yet, and the links of the test pass the media driver in order.
        try (ClientLink abandoned = pair.client.connect(pair.server.address(), Lane.PEER))
        {
            final int[] steps = { 0 };
            pair.await("its subscription and publication", () ->
            {
                steps[0] += abandoned.poll(TransportPair.IGNORE, 1);
                return 4 == steps[0];
            });
        }
        pair.connect(Lane.REQUEST);

        pair.server.listen(Lane.PEER);
        assertFalse(Deadline.after(THREE_SETUP_INTERVALS).await(() -> pair.logs("images") > 2));
    }

    @Test
    void shouldGiveLinksThatWaitBehindOthersTheirWholeTimeout()
    {
        final List<ClientLink> links = Stream.generate(() -> pair.client.connect(pair.server.address(), Lane.REQUEST))
            .limit(ConnectTurns.MAX_TURNS).toList();
        links.forEach((link) -> link.poll(TransportPair.IGNORE, 1));
        final ClientLink last = links.get(links.size() - 1);
        assertEquals(0, last.poll(TransportPair.IGNORE, 1));

        // The others are never polled again, and lose their turns.
        clock.advance(timeoutNs);
        last.poll(TransportPair.IGNORE, 1);
        clock.advance(timeoutNs);

        pair.await("the last link", () ->
        {
            last.poll(TransportPair.IGNORE, 1);
            assertFalse(last.isClosed(), last::explanation);
            pair.pollServer();
            return last.isConnected();
        });
    }

    /** The answer to the session's link comes before a later link has finished its handshake. */
    private void awaitAcceptance()
    {
        pair.connect(Lane.REQUEST).close();
        pair.await("the stream of responses", () ->
        {
            pair.pollServer();
            return session.isProgressing();
        });
    }

    private void pollAfter(final long durationNs)
    {
        clock.advance(durationNs);
        session.poll(clock.nanoTime(), 1);
    }
}
