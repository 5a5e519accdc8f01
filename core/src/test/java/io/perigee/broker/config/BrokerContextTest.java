package io.perigee.broker.config;

import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.HeapCounters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES_PER_TOPIC;
import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;
import static io.perigee.broker.config.BrokerContext.NAME;
import static io.perigee.broker.config.BrokerContext.SESSION_TIMEOUT;
import static io.perigee.broker.config.BrokerContext.SLOW_CLIENT_TIMEOUT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.Arguments.arguments;

class BrokerContextTest
{
    private static final int MIB = 1024 * 1024;

    static Stream<Arguments> invalidSettings()
    {
        return Stream.of(
            invalid((ctx) -> ctx.set(NAME, "a b"),
                "perigee.broker.name is a b, but must be 1 to 127 letters, digits, '%', '|', '-' and '_'"),
            invalid((ctx) -> ctx.set(SESSION_TIMEOUT, MILLISECONDS.toNanos(500)),
                "perigee.broker.session.timeout is 500ms, but must be at least 600ms, two keep-alives"),
            invalid((ctx) -> ctx.set(SLOW_CLIENT_TIMEOUT, MILLISECONDS.toNanos(200)),
                "perigee.broker.slow.client.timeout is 200ms, but must be at least 300ms, one keep-alive"),
            invalid((ctx) -> ctx.set(MAX_SESSIONS, SimulatedHost.MAX_LINKS + 1),
                "perigee.broker.max.sessions is 2001, but must be at most 2000, the links of the transport"),
            invalid((ctx) -> ctx.set(MAX_QUEUES, 100),
                "perigee.broker.max.queues.per.topic is 1024, but must be at most 100, as " +
                "perigee.broker.max.queues is"),
            invalid((ctx) -> ctx.set(MAX_MESSAGE_LENGTH, 16 * MIB),
                "perigee.broker.max.message.length is 16m, but must be so short that it fits a segment with its " +
                "header, keys and properties: lower it, or raise perigee.journal.segment.length"),
            invalid((ctx) -> ctx.journal().conclude(),
                "the longest payload of a journal that is concluded is less than the broker's: leave that to the " +
                "broker"),
            invalid((ctx) -> ctx.initialTopic("a/b", 1), "the topic a/b=1 must have a name of 1 to 127 letters, " +
                "digits, '%', '|', '-' and '_', and 1 to 1024 queues"),
            invalid((ctx) -> ctx.initialTopic("t", 1).initialTopic("u", 1).set(MAX_TOPICS, 1),
                "perigee.broker.max.topics is 1, but must be at least 2, the topics that are created at the start"),
            invalid((ctx) -> ctx.initialTopic("t", 3).initialTopic("u", 3).set(MAX_QUEUES_PER_TOPIC, 4)
                .set(MAX_QUEUES, 5), "perigee.broker.max.queues is 5, but must be at least 6, the queues of the " +
                "topics that are created at the start"));
    }

    @ParameterizedTest
    @MethodSource("invalidSettings")
    void shouldSayWhatIsWrongAndWhatToDo(final Consumer<BrokerContext> setting, final String message)
    {
        final BrokerContext ctx = valid();
        setting.accept(ctx);
        assertEquals(message, assertThrows(IllegalArgumentException.class, ctx::conclude).getMessage());
    }

    @Test
    void shouldConcludeOnceWithSettingsThatFitEachOther()
    {
        final BrokerContext ctx = valid().conclude();
        assertEquals(ctx.journal().get(JournalContext.SEGMENT_LENGTH) - RecordLayout.maxRecordLength(0),
            ctx.journal().get(JournalContext.MAX_PAYLOAD_LENGTH));
        assertThrows(IllegalStateException.class, ctx::conclude);
    }

    @Test
    void shouldCountAnErrorThatTheBrokerSurvives()
    {
        final BrokerContext ctx = valid().conclude();

        ctx.errorHandler().onError(new IllegalStateException("only logged"));

        assertEquals(1, ctx.counters().errors().get());
    }

    private static BrokerContext valid()
    {
        return new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, Path.of("/data")).set(JournalContext.SEGMENT_LENGTH, 8 * MIB))
            .transport(new SimulatedNetwork(new Simulation(0), NetworkSettings.instant())
                .host("10.0.0.1", 0, () -> {}).serverTransport(1))
            .counterFactory(new HeapCounters())
            .errorHandler((error) -> {})
            .terminationHook((code) -> {});
    }

    private static Arguments invalid(final Consumer<BrokerContext> setting, final String message)
    {
        return arguments(setting, message);
    }
}
