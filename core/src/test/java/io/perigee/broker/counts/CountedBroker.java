package io.perigee.broker.counts;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerLauncher;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.sim.SimulatedHost;
import io.perigee.transport.HeapCounters;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A broker whose agents are stepped once a round, in their order, and whose work is counted. */
final class CountedBroker
{
    private static final int PORT = 9000;

    private final SimulatedStorageIo storage = SimulatedStorageIo.powered();
    private final List<String> agents = new ArrayList<>();
    private final BitSet busyAgents = new BitSet();
    private final Supplier<BrokerContext> settings;
    private final SimulatedHost host;
    private final List<InetSocketAddress> nameServers;
    private BrokerContext ctx;
    private BrokerLauncher launcher;
    private RegistrationAgent registration;
    private Map<String, Long> totalsBefore;
    private long incarnation;
    private boolean isEnding;

    CountedBroker(
        final Supplier<BrokerContext> settings, final SimulatedHost host, final List<InetSocketAddress> nameServers)
    {
        this.settings = settings;
        this.host = host;
        this.nameServers = nameServers;
        launch();
    }

    private void launch()
    {
        ctx = settings.get();
        registration = null;
        isEnding = false;
        agents.clear();
        final HeapCounters counters = new HeapCounters();
        ctx.journal(new JournalContext()
            .set(JournalContext.DIRECTORY, Path.of("/data"))
            .set(JournalContext.SEGMENT_LENGTH, 1024 * 1024)
            .set(JournalContext.QUEUE_PAGE_POOL, 256 * 1024L)
            .set(JournalContext.QUEUE_FILE_ENTRIES, 4_000)
            .set(JournalContext.NEW_LOG_ID, (long)host.actorId())
            .storageIo(storage)
            .epochClock(ctx.epochClock()))
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 16 * 1024)
            .set(BrokerContext.THREADING, ThreadingMode.INVOKER)
            .set(BrokerContext.INCARNATION, ++incarnation)
            .terminationHook((code) -> isEnding = true)
            .transport(host.serverTransport(PORT))
            .counterFactory((typeId, label) ->
            {
                if (BrokerCounters.TYPE_MAX_CYCLE_TIME == typeId)
                {
                    agents.add(label.substring(label.lastIndexOf(' ') + 1));
                }
                return counters.newCounter(typeId, label);
            });
        launcher = new BrokerLauncher(ctx);
    }

    void step()
    {
        final Broker broker = launcher.broker();
        if (null == broker)
        {
            launcher.doWork();
            return;
        }
        if (null == registration)
        {
            registration = new RegistrationAgent(broker.registration().transport(host.datagramTransport())
                .nameServers(nameServers).incarnation(100L * host.actorId() + incarnation)
                // Beats are work for each second, not for each message.
                .set(RegistrationContext.BEAT_INTERVAL, TimeUnit.SECONDS.toNanos(30))
                .errorHandler(ctx.errorHandler()));
        }

        registration.doWork();
        for (int agent = 0; agent < broker.agentCount(); agent++)
        {
            final boolean isBusy = broker.invoke(agent) > 0;
            if (isBusy)
            {
                CallCounts.add("duty cycles of " + agents.get(agent), 1);
                CallCounts.add("wake-ups of " + agents.get(agent), busyAgents.get(agent) ? 0 : 1);
            }
            busyAgents.set(agent, isBusy);
        }

        // A new member restarts once, with the log of its leader.
        if (isEnding)
        {
            registration.onClose();
            broker.close();
            launch();
        }
    }

    void begin()
    {
        totalsBefore = totals();
    }

    void end()
    {
        totals().forEach((name, total) -> CallCounts.add(name, total - totalsBefore.get(name)));
    }

    private Map<String, Long> totals()
    {
        return Map.of(
            "log bytes", ctx.positions().append().get(),
            "disk writes", storage.writeCount(),
            "disk bytes", storage.writtenBytes(),
            "disk forces", storage.forceCount() + storage.directoryForceCount());
    }
}
