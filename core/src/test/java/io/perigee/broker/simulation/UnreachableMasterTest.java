package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.function.BooleanSupplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What readers report while they reach only a slave, and on their way back to the master. */
class UnreachableMasterTest extends ReplicationFixture
{
    private static final long FOREVER_NS = 86_400 * SECOND_NS;
    private static final long OUTAGE_NS = 12 * SECOND_NS;

    private final SimulatedReplica slave = addSlave();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayStaleBetweenASlaveAndTheMaster(final boolean isMember)
    {
        final ReplicaReader reader = set.addReader(isMember);
        send(20);
        set.await(reader::isAtEnd, "the reader has not caught up");
        set.network.partition(master.address(), slave.address(), FOREVER_NS);
        set.network.partition(master.address(), reader.process().address(), OUTAGE_NS);
        set.await(() -> ErrorCode.REPLICA_STALE == reader.subscriber().fault(), "the reader has not reached the slave");

        assertTrue(set.simulation.runUntil(() -> ErrorCode.OK == reader.subscriber().fault(), 2 * OUTAGE_NS));
        assertTrue(reader.subscriber().broker().isMaster(), "the reader has looked healthy at the stale slave");
    }

    @Test
    void shouldReportTheGroupsOfAGatewayAtACurrentSlave()
    {
        try (PerigeeClient client = set.client())
        {
            final FailoverCalls calls =
                new FailoverCalls(client.context(), master.context().get(BrokerContext.NAME), () -> {});
            set.network.partition(master.address(), "10.0.3.1", OUTAGE_NS);

            pollUntil(client, calls, () -> null != calls.replica());
            final long reportNs = set.simulation.nowNs() + SECOND_NS;
            pollUntil(client, calls, () -> set.simulation.nowNs() > reportNs);
            assertEquals(ErrorCode.NOT_MASTER, calls.source().fault());

            pollUntil(client, calls, () -> ErrorCode.OK == calls.source().fault());
            assertTrue(calls.replica().isMaster());
            calls.close();
        }
    }

    private void pollUntil(final PerigeeClient client, final FailoverCalls calls, final BooleanSupplier condition)
    {
        set.await(() ->
        {
            calls.poll(client.context().nanoClock().nanoTime());
            return condition.getAsBoolean();
        }, "the calls are not at the expected replica");
    }
}
