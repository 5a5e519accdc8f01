package io.perigee.testkit;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TestkitErrorTest
{
    @ParameterizedTest
    @ValueSource(strings = {"io.perigee.broker.Broker", "io.perigee.transport.Link", "io.perigee.platform.idle.Lull"})
    void shouldNameTheTestWhileTheKitCallsIntoPerigee(final String innermost)
    {
        final StackTraceElement[] stack = {
            new StackTraceElement(innermost, "poll", "Any.java", 1),
            new StackTraceElement(SimulatedCluster.class.getName(), "leader", "SimulatedCluster.java", 2),
            new StackTraceElement("com.example.ShopTest", "shouldSell", "ShopTest.java", 3)};

        assertEquals("com.example.ShopTest.shouldSell(ShopTest.java:3)", TestkitError.outerCallerIn(stack));
    }
}
