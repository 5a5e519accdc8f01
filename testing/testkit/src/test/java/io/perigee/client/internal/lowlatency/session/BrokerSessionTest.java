package io.perigee.client.internal.lowlatency.session;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientFixture;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportResult;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerSessionTest extends ClientFixture implements SessionFrameHandler
{
    private final List<String> events = new ArrayList<>();
    /** The time of the session, which passes apart from that of the broker. */
    private long nowNs = Long.MAX_VALUE - MILLISECONDS.toNanos(1_000);
    private final BrokerSession session =
        Sessions.newSession(context.nanoClock(() -> nowNs).conclude(), Lane.REQUEST, this);
    private FrameAction action = FrameAction.CONTINUE;
    private boolean isQueuing;

    @Test
    void shouldOpenSession()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_IN_FLIGHT, 8).set(BrokerContext.MAX_MESSAGE_LENGTH, 4096));
        open();

        assertEquals(List.of("open"), events);
        assertEquals(8, session.handshake().maxInFlight());
        assertEquals(4096, session.handshake().maxMessageLengthBytes());
    }

    @Test
    void shouldWaitForTheLink()
    {
        connect();
        link(Lane.REQUEST).connected(false);
        poll();
        link(Lane.REQUEST).connected(true);
        link(Lane.REQUEST).refuse(TransportResult.NOT_CONNECTED, 0, 1);
        poll();
        assertEquals(List.of(), events);
        poll();
        poll();
        assertEquals(List.of("open"), events);
    }

    @Test
    void shouldReportRefusedConnect()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_SESSIONS, 1));
        broker.admin().listTopics();
        open();
        assertEquals(List.of("TOO_MANY_SESSIONS the broker has reached its limit of sessions: it allows 1 " +
            "(perigee.broker.max.sessions)"), events);
        assertTrue(link(Lane.REQUEST).isClosed());
    }

    @Test
    void shouldNameBothProtocolsIfTheBrokerIsOlder()
    {
        edit(ConnectReplyEncoder.TEMPLATE_ID, 1, (block) -> new MessageHeaderEncoder()
            .wrap(new UnsafeBuffer(block.byteArray()), block.wrapAdjustment() - MessageHeaderEncoder.ENCODED_LENGTH)
            .version(16));
        open();

        assertLinesMatch(List.of("VERSION_UNSUPPORTED (broker b0 at \\S+) speaks protocol 1 .Perigee 0.6 or older. " +
            "and this client speaks protocol 2 .Perigee 0.7., so upgrade \\1"), events);
    }

    @Test
    void shouldLearnWhyLastSessionEnded()
    {
        open();
        assertEquals(ErrorCode.OK, session.handshake().previousEnd());

        passMs(6_000);
        link(Lane.REQUEST).cut("gone");
        poll();
        // An attempt in between that fails.
        connect();
        link(Lane.REQUEST).cut("not yet");
        poll();
        open();
        assertEquals(ErrorCode.SESSION_EXPIRED, session.handshake().previousEnd());
    }

    @Test
    void shouldGiveUpConnecting()
    {
        broker.isSilent = true;
        open();
        pollAfterMs(3_999);
        assertEquals(List.of(), events);
        pollAfterMs(1);
        assertEquals(List.of("BROKER_UNREACHABLE the broker did not answer at 10.0.0.1:9000"), events);
    }

    @Test
    void shouldReportLinkFailure()
    {
        connect();
        link(Lane.REQUEST).cut("no such host");
        poll();
        assertEquals(List.of("BROKER_UNREACHABLE no such host"), events);
    }

    @Test
    void shouldSendKeepAlivesWhenIdle()
    {
        open();
        pollAfterMs(299);
        assertEquals(0, sent(KeepAliveDecoder.TEMPLATE_ID).count());
        pollAfterMs(1);
        assertEquals(1, sent(KeepAliveDecoder.TEMPLATE_ID).count());
        poll();
        assertEquals(1, sent(KeepAliveDecoder.TEMPLATE_ID).count());
        nowNs += MILLISECONDS.toNanos(300);
        session.hold(true);
        poll();
        assertEquals(1, sent(KeepAliveDecoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldNoticeSilence()
    {
        open();
        pollAfterMs(4_999);
        assertTrue(session.isOpen());
        passMs(400);
        poll();
        pollAfterMs(4_999);
        assertTrue(session.isOpen());
        pollAfterMs(1);
        assertEquals("CONNECTION_SILENT nothing has arrived from the broker for 5000 ms", events.get(1));
    }

    @Test
    void shouldBlameTheConnectionIfTheBrokerMissesAClientThatPolls()
    {
        open();
        passMs(6_000);
        poll();
        assertEquals("CONNECTION_SILENT nothing has arrived at the broker", events.get(1));

        open();
        assertEquals(ErrorCode.CONNECTION_SILENT, session.previousEnd());
        passMs(6_000);
        pollAfterMs(6_000);
        open();
        assertEquals(ErrorCode.SESSION_EXPIRED, session.previousEnd());
    }

    @Test
    void shouldWaitLongerBehindTheFramesOfOtherSessions()
    {
        isQueuing = true;
        open();
        for (int second = 1; second < 20; second++)
        {
            nowNs += MILLISECONDS.toNanos(1_000);
            session.poll(nowNs, 100);
        }
        assertTrue(session.isOpen());

        nowNs += MILLISECONDS.toNanos(1_000);
        session.poll(nowNs, 100);
        assertEquals(ErrorCode.CONNECTION_SILENT, session.endCode());
    }

    @Test
    void shouldReportMissingPolls()
    {
        open();
        pollAfterMs(60_000);
        assertEquals("SESSION_EXPIRED this client was not polled for 60000 ms", events.get(1));
    }

    @Test
    void shouldNotExpireWithUnreadFrames()
    {
        open();
        passMs(6_000);
        nowNs += MILLISECONDS.toNanos(60_000);
        session.poll(nowNs, 0);
        assertTrue(session.isOpen());
        poll();
        assertEquals("SESSION_EXPIRED the session was silent for too long", events.get(1));
    }

    @Test
    void shouldEndOnMissingFrames()
    {
        open();
        edit(KeepAliveEncoder.TEMPLATE_ID, 1, (frame) -> new KeepAliveEncoder().wrap(frame, 0).sequence(2));
        passMs(400);
        poll();
        assertEquals("SEQUENCE_GAP frames from the broker are missing", events.get(1));
    }

    @Test
    void shouldEndOnGarbage()
    {
        open();
        final UnsafeBuffer garbage = new UnsafeBuffer("U".repeat(64).getBytes());
        link(Lane.REQUEST).peer().offer(garbage, 0, 64, garbage, 0, 0);
        poll();
        assertEquals("FRAME_INVALID the broker sent a frame that is not valid", events.get(1));
        assertFalse(session.isOpen());
        assertTrue(session.isIdle());
    }

    @Test
    void shouldRedeliverAbortedFrame()
    {
        open();
        new RequestProxy(session, Namespace.NONE).topicDescribe("orders", 0);
        new RequestProxy(session, Namespace.NONE).topicDescribe("refunds", 0);
        action = FrameAction.ABORT;
        poll();
        poll();
        assertEquals(List.of("open", "frame", "frame"), events);
        action = FrameAction.CONTINUE;
        poll();
        assertEquals(5, events.size());
        assertTrue(session.isOpen());
    }

    @Test
    void shouldEndOnUnusableTransport()
    {
        open();
        link(Lane.REQUEST).refuse(TransportResult.MAX_POSITION_EXCEEDED, 0, 1);
        assertEquals(TransportResult.NOT_CONNECTED, session.claim(100));
        poll();
        assertEquals("BROKER_UNREACHABLE max position exceeded", events.get(1));
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        events.add("frame");
        return action;
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        final ClientLink link = super.connect(address, lane);
        return !isQueuing ? link : (ClientLink)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ClientLink.class},
            (proxy, method, args) -> "isQueuing".equals(method.getName()) ? true : method.invoke(link, args));
    }

    private void open()
    {
        connect();
        poll();
        poll();
    }

    private void connect()
    {
        session.connect(broker.context().transport().address(), "b0", nowNs);
    }

    private void pollAfterMs(final long durationMs)
    {
        nowNs += MILLISECONDS.toNanos(durationMs);
        poll();
    }

    private void poll()
    {
        passMs(5);
        final boolean wasOpen = session.isOpen();
        final boolean wasIdle = session.isIdle();
        session.poll(nowNs, 100);
        if (!wasOpen && session.isOpen())
        {
            events.add("open");
        }
        if (!wasIdle && session.isIdle())
        {
            events.add(session.endCode() + " " + session.endExplanation());
        }
    }
}
