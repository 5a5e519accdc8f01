package io.perigee.nameserver;

import io.perigee.protocol.AllFrames;
import io.perigee.protocol.BrokerRegisterEncoder;
import io.perigee.protocol.BrokerUnregisterEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.IdentityQueryDecoder;
import io.perigee.protocol.IdentityReplyEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RegisterReplyDecoder;
import io.perigee.protocol.RouteQueryEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.DatagramPeer;
import io.perigee.transport.DatagramPort;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RegistrationRulesTest extends NameServerFixture
{
    private static final InetSocketAddress SENDER = FakeDatagrams.address(2);
    private static final DatagramPeer OWNER = peer(Principal.Kind.BROKER, "b0", true);
    private static final long INCARNATION = 1;

    private final List<ErrorCode> refusals = new ArrayList<>();
    private final Set<String> revoked = new HashSet<>();
    private final DatagramPort port = network.bind(SENDER);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[DatagramPort.MAX_DATAGRAM_LENGTH]);
    private ErrorCode status;
    private long nonce;

    @Test
    void shouldRefuseEachFrameWithoutTheCertificateOfItsBroker()
    {
        start(SecurityMode.REQUIRED);
        assertEquals(ErrorCode.OK, send(OWNER, register(0, 0)));
        final List<DatagramPeer> others = new ArrayList<>();
        others.add(null);
        Stream.of(Principal.Kind.values())
            .forEach((kind) -> others.add(peer(kind, Principal.Kind.BROKER == kind ? "b1" : "b0", true)));

        for (final DatagramPeer other : others)
        {
            final ErrorCode code = null == other ? ErrorCode.CREDENTIALS_REQUIRED : ErrorCode.ACCESS_DENIED;
            refusals.clear();
            assertEquals(code, send(other, register(1, 5)));
            assertEquals(code, send(other, unregister(0)));
            send(other, identityReply());
            assertEquals(List.of(code, code, code), refusals);
            assertEquals(1, counters.registrations());
            assertEquals(1, counters.brokers());
        }

        assertEquals(ErrorCode.OK, ask(""));
        assertEquals(ErrorCode.OK, send(OWNER, unregister(0)));
        assertEquals(ErrorCode.CREDENTIALS_REQUIRED, send(null, register(0, 0)));
        assertEquals(0, counters.brokers());
    }

    /** A further frame needs a rule, and a place in the test above. */
    @Test
    void shouldServeNoOtherFrames()
    {
        start(SecurityMode.REQUIRED);
        final Set<Integer> served = new HashSet<>();
        for (final byte[] sample : AllFrames.samples())
        {
            final long invalid = counters.invalidDatagrams();
            frame.putBytes(0, sample);
            send(null, sample.length);
            if (invalid == counters.invalidDatagrams())
            {
                served.add(new MessageHeaderDecoder().wrap(frame, 0).templateId());
            }
        }
        assertEquals(Set.of(RouteQueryEncoder.TEMPLATE_ID, BrokerRegisterEncoder.TEMPLATE_ID,
            BrokerUnregisterEncoder.TEMPLATE_ID, IdentityReplyEncoder.TEMPLATE_ID), served);
    }

    @Test
    void shouldRefuseAnotherCluster()
    {
        start(SecurityMode.OPTIONAL);
        final Identity identity = new Identity(new Principal("test", Principal.Kind.BROKER, "b0"), "1", 0);
        assertEquals(ErrorCode.CREDENTIALS_FOREIGN, send(new DatagramPeer(identity, true), register(0, 0)));
        assertEquals(0, counters.brokers());
    }

    @Test
    void shouldDropRevokedBroker()
    {
        start(SecurityMode.REQUIRED);
        assertEquals(ErrorCode.OK, send(OWNER, register(0, 0)));
        revoked.add(OWNER.identity().serial());
        advanceMs(500);
        step();
        assertEquals(0, counters.brokers());
    }

    @Test
    void shouldLetPlainSlaveReplaceOnlyAMasterThatAllowsPlain()
    {
        for (final boolean hasLeft : List.of(false, true))
        {
            start(SecurityMode.OPTIONAL);
            assertEquals(ErrorCode.OK, send(null, register(1, 5)));
            send(null, identityReply());
            assertEquals(1, counters.plainBrokers());
            if (hasLeft)
            {
                send(null, unregister(1));
            }
            assertEquals(ErrorCode.MASTER_REPLACED, send(peer(Principal.Kind.BROKER, "b0", false), register(0, 0)));

            assertEquals(ErrorCode.OK, send(OWNER, register(0, 0)));
            assertEquals(ErrorCode.CREDENTIALS_REQUIRED, send(null, register(1, 5)));
            assertEquals(0, counters.plainBrokers());

            send(OWNER, register(1, 5));
            send(OWNER, identityReply());
            send(OWNER, unregister(1));
            assertEquals(ErrorCode.MASTER_REPLACED, send(OWNER, register(0, 0)));
        }
    }

    @Test
    void shouldReportThatTheBrokerNeedsCredentials()
    {
        start(SecurityMode.REQUIRED);
        step(broker("b0", 1));
        assertTrue(errors.toString().matches(".*PG-7002.*Start the broker with --credentials.*"), errors.toString());
    }

    private static DatagramPeer peer(final Principal.Kind kind, final String name, final boolean isTlsRequired)
    {
        return new DatagramPeer(new Identity(new Principal("prod", kind, name), "1a", Long.MAX_VALUE), isTlsRequired);
    }

    private void start(final SecurityMode mode)
    {
        nameServer = new NameServer(context(FIRST).securityMode(mode).revocation(revoked::contains)
            .refusalHandler((source, code, reason) -> refusals.add(code)));
    }

    private int register(final int brokerId, final long epoch)
    {
        frame.setMemory(0, frame.capacity(), (byte)0);
        final BrokerRegisterEncoder register = new BrokerRegisterEncoder()
            .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .incarnation(INCARNATION).term(1).brokerId(brokerId).lineage(7).epoch(epoch).leaderTerm(-1).cluster("prod");
        register.topicsCount(0);
        return register.brokerName("b0").host("fake").driverDirectory("").putPlacements(new byte[0], 0, 0).limit();
    }

    private int unregister(final int brokerId)
    {
        return new BrokerUnregisterEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .incarnation(INCARNATION).brokerId(brokerId).brokerName("b0").limit();
    }

    private int identityReply()
    {
        return new IdentityReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .correlationId(nonce).incarnation(INCARNATION).limit();
    }

    private ErrorCode send(final DatagramPeer peer, final int frameLength)
    {
        status = null;
        network.identify(SENDER, peer);
        port.send(FIRST, frame, 0, frameLength);
        step();
        port.poll((sender, buffer, offset, length) ->
        {
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
            if (RegisterReplyDecoder.TEMPLATE_ID == header.templateId())
            {
                status = ErrorCode.of(new RegisterReplyDecoder().wrapAndApplyHeader(buffer, offset, header).status());
            }
            else if (IdentityQueryDecoder.TEMPLATE_ID == header.templateId())
            {
                nonce = new IdentityQueryDecoder().wrapAndApplyHeader(buffer, offset, header).correlationId();
            }
        }, 10);
        return status;
    }
}
