package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogAckEncoder;
import io.perigee.protocol.LogFetchEncoder;
import io.perigee.protocol.PeerHelloEncoder;
import io.perigee.protocol.PeerMessageEncoder;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.raft.RaftMessage;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;

import static io.perigee.broker.TestIdentities.ADMIN;
import static io.perigee.broker.TestIdentities.BOB;
import static io.perigee.broker.TestIdentities.BROKER;
import static io.perigee.protocol.ErrorCode.ACCESS_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sends every frame of the peer lane with each kind of identity that must be refused. */
class PeerAccessTest extends AccessFixture
{
    private static final String SENDER = "2=" + CLIENTS + ":1";
    private static final String MEMBERS = "1=10.0.0.1:1";
    private static final long HIGH_TERM = 1000;

    @Override
    BrokerContext configure(final BrokerContext ctx)
    {
        // The only member has no other one to reach.
        final SimulatedHost apart =
            new SimulatedNetwork(new Simulation(0), NetworkSettings.instant()).host("10.0.0.1", 0, () -> {});
        ctx.masterAccess(new MasterAccess(apart.clientTransport(), apart.datagramTransport(),
            List.of(SimulatedHost.socketAddress("10.0.0.9", 1)), new SplittableRandom(0)));
        return ctx.set(BrokerContext.MEMBER_ID, 1).set(BrokerContext.MEMBERS, MEMBERS)
            .set(BrokerContext.LEVEL, AckLevel.DURABLE);
    }

    @Test
    void shouldRefuseWithoutChangeUntilTheIdentitySuffices()
    {
        fixture.pass(7 * SECOND_NS);
        allow(ORDINARY, "dead");
        assertRefused(null, ErrorCode.CREDENTIALS_REQUIRED);
        assertRefused(new Identity(new Principal("test", Principal.Kind.BROKER, "b0"), "1", Long.MAX_VALUE),
            ErrorCode.CREDENTIALS_FOREIGN);
        assertRefused(new Identity(BROKER.principal(), "1", 1), ErrorCode.CREDENTIALS_EXPIRED);
        assertRefused(new Identity(BROKER.principal(), "dead", Long.MAX_VALUE), ErrorCode.CREDENTIALS_REVOKED);
        assertRefused(TestIdentities.of(Principal.Kind.BROKER, "b1", "1"), ACCESS_DENIED);
        assertRefused(TestIdentities.of(Principal.Kind.GATEWAY, "b0", "1"), ACCESS_DENIED);
        assertRefused(ADMIN, ACCESS_DENIED);
        assertRefused(BOB, ACCESS_DENIED);

        final AccessClient member = sendAll(BROKER);
        assertTrue(fixture.broker().term() >= HIGH_TERM, member.answers);
    }

    private void assertRefused(final Identity identity, final ErrorCode expected)
    {
        final long term = fixture.broker().term();
        final long position = fixture.positions().append().get();

        final AccessClient client = sendAll(identity);

        assertEquals(expected, client.connectStatus, String.valueOf(identity));
        assertEquals("", client.answers);
        assertEquals(term, fixture.broker().term());
        assertEquals(position, fixture.positions().append().get());
    }

    /** Whatever the answer to the Connect is: the last frame deposes the leader. */
    private AccessClient sendAll(final Identity identity)
    {
        final long logId = fixture.broker().logId();
        final AccessClient client = connect(identity, Lane.PEER);
        client.authorize(TOKEN);
        client.send(client.begin(new PeerHelloEncoder()).receiverId(1).level(AckLevel.DURABLE.ordinal())
            .segmentLengthBytes(BrokerFixture.SEGMENT_LENGTH).sender(SENDER).members(MEMBERS));
        client.sendSealed(client.begin(new LogFetchEncoder()).logId(logId).fetchId(1)
            .term(fixture.broker().term()).damagedPosition(-1), LogFetchEncoder.checksumEncodingOffset());
        client.sendSealed(client.begin(new LogAckEncoder()), LogAckEncoder.checksumEncodingOffset());
        client.sendSealed(
            client.begin(new PeerMessageEncoder()).logId(logId).term(HIGH_TERM).kind(RaftMessage.Type.BEAT.ordinal()),
            PeerMessageEncoder.checksumEncodingOffset());
        client.statuses();
        fixture.pass(SECOND_NS);
        return client;
    }
}
