package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.SharedThread;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.CountedErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.status.CountersReader;

import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs a media driver on one thread, and lets other threads step its sender and receiver. Aeron has no mode for that.
 * In its dedicated mode the three agents talk through queues, so this takes them from the thread factories of that
 * mode, and gives Aeron threads that end at once. Aeron still closes the agents.
 */
final class SharedDriver implements AutoCloseable
{
    /** Who waits for datagrams, and how. */
    enum Kind
    {
        /** The hot thread selects the sockets, and sleeps on them. */
        BROKER,
        /** The driver's thread sleeps on the sockets while it serves them. Callers read them without selecting. */
        WAITING_CLIENT,
        /** The driver's thread idles as its strategy says. */
        POLLING_CLIENT,
        /** There is no thread. */
        INVOKED_CLIENT
    }

    private final MediaDriver.Context driver;
    private final Kind kind;
    /** Null if no thread sleeps on the sockets. */
    private final SocketSelector selector;
    private final BooleanSupplier hasOtherWork;
    private final LongSupplier datagramBytes;
    private final ReceiverWindows windows;
    private final ConductorRest rest;
    private final DriverClient client;
    private Agent conductor;
    private Agent sender;
    private Agent receiver;
    /** Null before Aeron 1.52, where the conductor does its work. */
    private Agent resources;
    private DriverSockets sockets;
    private AgentRunner runner;
    private DriverInvoker invoker;
    private boolean isClosed;

    /**
     * Prepare the context of a driver that is not launched yet.
     *
     * @param hasOtherWork whether a broker has work that comes without a datagram; null for a client.
     */
    SharedDriver(
        final MediaDriver.Context driver,
        final Kind kind,
        final LongSupplier datagramBytes,
        final ReceiverWindows windows,
        final BooleanSupplier hasOtherWork)
    {
        this.datagramBytes = datagramBytes;
        this.driver = driver;
        this.kind = kind;
        this.windows = windows;
        selector = Kind.BROKER == kind || Kind.WAITING_CLIENT == kind ? new SocketSelector(Kind.BROKER == kind) : null;
        rest = new ConductorRest(
            datagramBytes, windows::shortestLength, driver.initialWindowLength(), new Waiter(WaitPlan.NAP));
        client = new DriverClient(rest);
        this.hasOtherWork = null == hasOtherWork ? () -> false : hasOtherWork;
        driver.threadingMode(ThreadingMode.DEDICATED)
            .conductorThreadFactory(taking((agent) -> conductor = agent))
            .senderThreadFactory(taking((agent) -> sender = agent))
            .receiverThreadFactory(taking((agent) -> receiver = agent));
        AeronVersions.resourceThreadFactory(driver, taking((agent) -> resources = agent));
        // The conductor waits while such a queue is full, and its thread may be the only one that empties it. A check
        // of its timers adds fewer commands for a stream than the stream has counters.
        AeronVersions.commandQueueCapacity(driver, driver.counterValuesBufferLength() / CountersReader.COUNTER_LENGTH);
        shareEndpoints();
    }

    /** Start the thread, after the driver was launched. */
    void start(final DriverIdling idling, final DriverThreads threads)
    {
        final ErrorHandler counting = new CountedErrorHandler(
            driver.errorHandler(), driver.systemCounters().get(SystemCounterDescriptor.ERRORS));
        sender.onStart();
        receiver.onStart();
        sockets = new DriverSockets(SenderSteps.of(sender, driver), ReceiverSteps.of(receiver, driver, windows),
            Kind.BROKER == kind ? selector : null, hasOtherWork, rest, counting);
        final Agent control = null == resources ? conductor : new CompositeAgent(resources, conductor);
        final DriverLoop loop = new DriverLoop(control, sockets, rest, idling, datagramBytes,
            CncPosition.ofAnswers(driver), windows::takeStatus, SystemNanoClock.INSTANCE)
            .following(threads.lull(), client::invoke);
        if (Kind.BROKER == kind)
        {
            loop.preferring(new BusyPublications(conductor, SystemNanoClock.INSTANCE.nanoTime()));
            threads.lull().watch(CncPosition.ofCommands(driver), rest::hurry);
        }
        if (Kind.INVOKED_CLIENT == kind)
        {
            invoker = new DriverInvoker(new AgentInvoker(counting, null, loop), sockets, SystemNanoClock.INSTANCE);
            return;
        }

        runner = new AgentRunner(
            Kind.WAITING_CLIENT == kind ? loop.waitingOn(selector) : loop, counting, null, loop);
        AgentRunner.startOnThread(runner, driver.sharedThreadFactory());
    }

    /** Null if the driver has a thread. */
    DriverInvoker invoker()
    {
        return invoker;
    }

    DriverClient client()
    {
        return client;
    }

    Pacer newPacer(final NanoClock clock)
    {
        return null != invoker ? invoker : new SendPacer(sockets, windows, clock);
    }

    DriverSockets sockets()
    {
        return sockets;
    }

    /** Call it before the driver is closed. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.close(runner);
            if (null != invoker)
            {
                invoker.close();
            }
            if (null != sockets)
            {
                sockets.stop();
            }
            CloseHelper.close(selector);
        }
    }

    private static ThreadFactory taking(final Consumer<Agent> taker)
    {
        return (runnable) ->
        {
            taker.accept(((AgentRunner)runnable).agent());
            return SharedThread.create("perigee-driver-start", () -> {});
        };
    }

    /** Endpoints of other classes, as tests have them, are read in each step. */
    private void shareEndpoints()
    {
        final ReceiveChannelEndpointSupplier receiveEndpoints = driver.receiveChannelEndpointSupplier();
        final SendChannelEndpointSupplier sendEndpoints = driver.sendChannelEndpointSupplier();
        driver.receiveChannelEndpointSupplier((channel, dispatcher, status, context) ->
        {
            final ReceiveChannelEndpoint endpoint = receiveEndpoints.newInstance(channel, dispatcher, status, context);
            return endpoint instanceof CheckedReceiveEndpoint checked ?
                checked.share(newGate(), rest::hurry, new QuietStreams(windows::count)) : endpoint;
        });
        driver.sendChannelEndpointSupplier((channel, status, context) ->
        {
            final SendChannelEndpoint endpoint = sendEndpoints.newInstance(channel, status, context);
            return endpoint instanceof CheckedSendEndpoint checked ?
                checked.share(newGate(), rest::onSend, new QuietStreams(windows::count)) : endpoint;
        });
    }

    private SocketSelector.Gate newGate()
    {
        return null == selector ? null : selector.newGate();
    }
}
