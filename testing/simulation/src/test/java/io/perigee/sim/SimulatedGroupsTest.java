package io.perigee.sim;

import io.perigee.transport.FrameAction;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.SharedStreamSource;
import io.perigee.transport.TransportResult;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SimulatedGroupsTest
{
    private static final String GROUP = "prices";
    private static final String BROKER = "10.0.0.1";
    private static final String CLIENT = "10.0.1.1";

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNetwork network = new SimulatedNetwork(simulation, NetworkSettings.calm());
    private final SimulatedGroups groups = network.groups();
    private final SharedStreamSink sink = sink(BROKER);

    @Test
    void shouldHaveNoStreamUnlessShared()
    {
        assertNull(host("10.0.0.9").serverTransport(1).sharedStream());
    }

    @Test
    void shouldNotBeConnectedAfterTheLastReceiverHasCrashed()
    {
        final SimulatedHost client = host(CLIENT);
        client.clientTransport().join(null, GROUP);
        send(sink, 1);

        client.crash();

        assertEquals(TransportResult.NOT_CONNECTED, sink.tryClaim(Integer.BYTES));
    }

    @Test
    void shouldMixTheFramesOfTwoBrokersOnOneGroup()
    {
        final SharedStreamSource source = join(CLIENT);

        send(sink, 1);
        send(sink("10.0.0.2"), 2);

        assertEquals(List.of(1, 2), receive(source));
    }

    @Test
    void shouldLoseFramesButKeepTheirOrder()
    {
        final SharedStreamSource source = join(CLIENT);
        groups.loss(0.5);

        send(sink, IntStream.range(0, 100).toArray());

        final List<Integer> received = receive(source);
        assertTrue(received.size() > 20 && received.size() < 80, received::toString);
        assertEquals(received.stream().sorted().toList(), received);
    }

    @Test
    void shouldDropFramesForOneHostOrAll()
    {
        final SharedStreamSource source = join(CLIENT);
        final SharedStreamSource other = join("10.0.1.2");

        groups.drop(CLIENT, true);
        send(sink, 1);
        groups.dropAll(true);
        send(sink, 2);
        groups.heal();
        send(sink, 3);
        network.partition(BROKER, CLIENT, 1);
        send(sink, 4);

        assertEquals(List.of(3), receive(source));
        assertEquals(List.of(1, 3, 4), receive(other));
    }

    @Test
    void shouldOverrunASourceThatIsNotPolled()
    {
        final SharedStreamSource source = join(CLIENT);
        groups.capacity(3);

        send(sink, 1, 2, 3, 4, 5);

        assertEquals(List.of(4, 5), receive(source));
    }

    @Test
    void shouldExplainARefusedJoin()
    {
        groups.refuse(CLIENT, true);

        assertEquals("the host 10.0.1.1 cannot join the group prices", join(CLIENT).explanation());
        assertEquals(0, groups.sourceCount());
    }

    private SimulatedHost host(final String address)
    {
        return network.host(address, simulation.actor(address, () -> 0));
    }

    private SharedStreamSink sink(final String address)
    {
        groups.share(address, GROUP);
        return host(address).serverTransport(1).sharedStream();
    }

    private SharedStreamSource join(final String address)
    {
        return host(address).clientTransport().join(null, sink.channel());
    }

    private static void send(final SharedStreamSink to, final int... numbers)
    {
        for (final int number : numbers)
        {
            assertTrue(to.tryClaim(Integer.BYTES) > 0);
            to.claimedBuffer().putInt(to.claimedOffset(), number);
            to.commit();
        }
    }

    private List<Integer> receive(final SharedStreamSource source)
    {
        simulation.runUntil(() -> false, TimeUnit.MILLISECONDS.toNanos(10));
        final List<Integer> received = new ArrayList<>();
        source.poll(
            (_, buffer, offset, _) ->
            {
                received.add(buffer.getInt(offset));
                return FrameAction.CONTINUE;
            },
            Integer.MAX_VALUE);
        return received;
    }
}
