package io.perigee.broker.everything;

import io.perigee.broker.everything.fault.FaultKind;
import io.perigee.broker.everything.workload.Feature;
import io.perigee.broker.everything.world.Cores;
import io.perigee.broker.everything.world.FrameLength;
import io.perigee.broker.everything.world.Topology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.EnumSet;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class EverythingReplayTest
{
    /** Each reader gets the messages of all senders, so one run of all features takes far longer than its parts. */
    private static final int PARTS = 4;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldRepeatEachFeatureExactlyAlsoWhenItsEventsArePrinted(final int part)
    {
        final EnumSet<Feature> features = EnumSet.allOf(Feature.class);
        features.removeIf((each) -> Feature.IDEMPOTENT != each && part != each.ordinal() % PARTS);
        final Plan plan = new Plan(1, Topology.ONE_BROKER, FrameLength.ETHERNET_FRAMES, Cores.TWO_CORES, features,
            EnumSet.of(FaultKind.POWER_LOSS, FaultKind.SLOW_LISTENER, FaultKind.CLIENT_LEAVES));
        final EverythingRun first = new EverythingRun(plan, null);
        final EverythingRun second = new EverythingRun(plan, (line) -> {});

        first.run();
        second.run();

        assertEquals(first.traceHash(), second.traceHash());
    }

    @Test
    void shouldNameThePairsThatHaveNeverMet()
    {
        final String pair = Coverage.pair(Feature.DELAY, FaultKind.DAMAGE);

        assertEquals(List.of(pair), new Coverage((each) -> pair.equals(each) ? 0 : 1).missing());
    }
}
