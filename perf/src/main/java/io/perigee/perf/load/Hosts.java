package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.SleepingIdleStrategy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Joins the hosts of a run, through the broker under test.
 * <ol>
 * <li>The first host repeats its status at the {@link MeetingTopic}. The others answer with theirs, and it gives each a
 * place.</li>
 * <li>Every host then copies the counts of the others into its {@link LoadControl}, and takes the phase from the first.
 * So the loops and the conductor work as they do on one host.</li>
 * <li>A subscriber host returns the stamp of each timed message. The first host has written it, so the latency is a
 * round trip on one clock.</li>
 * <li>A failure or a silence of any host ends the run on all of them.</li>
 * </ol>
 */
public final class Hosts implements AutoCloseable
{
    public static final String PUBLISHER = "publisher";
    public static final String SUBSCRIBER = "subscriber";
    public static final Duration JOIN_TIMEOUT = Duration.ofMinutes(10);

    private static final long STATUS_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration REOPEN = Duration.ofSeconds(2);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_ECHOES = 1 << 16;

    private final Queue<Long> echoes = new ManyToOneConcurrentArrayQueue<>(MAX_ECHOES);
    private final long hostId = new SecureRandom().nextLong() >>> 1 | 1;
    private final Thread thread = new Thread(this::run, "perf-hosts");
    private final LoadSettings settings;
    private final LoadControl control;
    private final MeetingTopic topic;
    private final String role;
    private final String name;
    private final int publisherCount;
    private final long[] hostIds;
    private final Host[] hosts;

    private long runId;
    private int index = -1;
    private long nextStatusNs = System.nanoTime();
    private volatile Progress[] publishers = {};
    private volatile Progress[] subscribers = {};
    private volatile LongConsumer onEcho;
    private volatile boolean isClosed;

    Hosts(final LoadSettings settings, final LoadControl control)
    {
        this.settings = settings;
        this.control = control;
        role = settings.get(LoadKey.ROLE);
        name = "process " + ProcessHandle.current().pid() + " on " + hostName();
        publisherCount = settings.get(LoadKey.PUBLISHER_HOSTS);
        hostIds = new long[publisherCount + settings.get(LoadKey.SUBSCRIBER_HOSTS)];
        hosts = Stream.generate(Host::new).limit(hostIds.length).toArray(Host[]::new);
        topic = new MeetingTopic(settings, this::onStatus, this::onEcho);
    }

    /** Wait until all hosts have their places, and return the start of the names of the run's topics. */
    String join()
    {
        if (role.isEmpty())
        {
            runId = hostId;
            hostIds[0] = hostId;
            index = 0;
            topic.create();
        }
        System.out.println(RunWatch.PROGRESS + "waiting for the other hosts, which need the same workload");
        final Deadline deadline = Deadline.after(JOIN_TIMEOUT);
        while (!isComplete())
        {
            topic.reopen();
            final Deadline attempt = Deadline.after(REOPEN);
            deadline.await(
                () -> poll() >= 0 && (isComplete() || !control.isRunning() || 0 == runId && attempt.isOver()));
            control.checkFailure();
            if (deadline.isOver())
            {
                throw new RunException("not all hosts have joined in " + JOIN_TIMEOUT.toMinutes() + " minutes: start " +
                    "each with the same workload, options and version, and all but the first with --role");
            }
        }
        thread.setDaemon(true);
        thread.start();
        return "perf-" + Long.toString(runId, Character.MAX_RADIX);
    }

    /** The place of this host among the publisher hosts; negative on a subscriber host. */
    int publisherIndex()
    {
        return index < publisherCount ? index : -1;
    }

    boolean hasSubscription(final int subscription)
    {
        final int subscriberCount = hostIds.length - publisherCount;
        return index == (0 == subscriberCount ? 0 : publisherCount + subscription % subscriberCount);
    }

    /** Report the loops of this host from now on, and add those of the others to the control. */
    void start(final Progress[] ownPublishers, final Progress[] ownSubscribers, final LongConsumer echoHandler)
    {
        for (int i = 0; i < hosts.length; i++)
        {
            if (i != index && i < publisherCount)
            {
                control.addPublisher(hosts[i].publishers);
            }
            final boolean isSubscribing = hosts.length > publisherCount ? i >= publisherCount : 0 == i;
            if (i != index && isSubscribing && settings.subscriptions() > 0)
            {
                control.addSubscriber(hosts[i].subscribers);
            }
        }
        onEcho = echoHandler;
        publishers = ownPublishers;
        subscribers = ownSubscribers;
    }

    /** Return the stamp of a message to the first host. Any thread. */
    void echo(final long intendedNs)
    {
        if (!echoes.offer(intendedNs))
        {
            control.failed(new RunException("the broker has not taken the echoes of " + MAX_ECHOES + " messages"));
        }
    }

    /** Report the end for a while. The first host then deletes the topic, or another one if the first has died. */
    @Override
    public void close()
    {
        control.phase(Phase.END);
        isClosed = true;
        Deadline.after(END_TIMEOUT).await(() -> !thread.isAlive());
        try (topic)
        {
            if (0 != runId && !thread.isAlive())
            {
                final Deadline deadline = Deadline.after(END_TIMEOUT);
                deadline.await(() -> poll() >= 0 && others().allMatch(Host::hasEnded) && 0 == index);
                if (0 == index || index > 0 && !hosts[0].hasEnded())
                {
                    topic.delete();
                }
            }
        }
    }

    private boolean isComplete()
    {
        return index >= 0 && LongStream.of(hostIds).noneMatch((id) -> 0 == id);
    }

    private Stream<Host> others()
    {
        return IntStream.range(0, hosts.length).filter((i) -> i != index && null != hosts[i].status)
            .mapToObj((i) -> hosts[i]);
    }

    private void run()
    {
        final IdleStrategy idleStrategy =
            PUBLISHER.equals(role) ? new SleepingIdleStrategy(STATUS_NS / 10) : IdleStrategies.of(settings);
        try
        {
            while (!isClosed)
            {
                idleStrategy.idle(poll());
            }
        }
        catch (final RuntimeException ex)
        {
            control.failed(ex);
        }
    }

    private int poll()
    {
        int workCount = topic.poll();
        for (; null != echoes.peek() && topic.sendEcho(echoes.peek()); workCount++)
        {
            echoes.remove();
        }
        final long nowNs = System.nanoTime();
        if (0 != runId && nowNs - nextStatusNs >= 0)
        {
            nextStatusNs = nowNs + STATUS_NS;
            final Phase phase = control.phase();
            topic.send(new HostStatus(runId, hostId, role, name, phase, control.failureText(), hostIds,
                HostStatus.counts(publishers, subscribers)));
            others().filter((host) -> Phase.END != phase && nowNs - host.heardNs > SILENCE_NS).forEach((host) ->
                control.failed(new RunException(host.status.name() + " has been silent for " +
                    TimeUnit.NANOSECONDS.toSeconds(SILENCE_NS) + " s: it has ended, or the broker is not reached")));
        }
        return workCount;
    }

    private void onEcho(final long intendedNs)
    {
        if (0 == index && null != onEcho)
        {
            onEcho.accept(intendedNs);
        }
    }

    private void onStatus(final HostStatus status)
    {
        final boolean isOfFirst = status.role().isEmpty();
        if (0 == runId && isOfFirst && Phase.CONNECT == status.phase())
        {
            runId = status.runId();
        }
        if (runId != status.runId() || hostId == status.hostId() || hostIds.length != status.hostIds().length)
        {
            if (0 == index && isOfFirst && hostId != status.hostId() && Phase.END != status.phase())
            {
                control.failed(new RunException(status.name() + " also runs this workload without --role"));
            }
            return;
        }
        if (isOfFirst)
        {
            follow(status);
        }
        else if (0 == index && indexOf(status.hostId()) < 0)
        {
            givePlace(status);
        }
        final int sender = indexOf(status.hostId());
        if (sender >= 0)
        {
            hosts[sender].onStatus(status);
        }
    }

    private void givePlace(final HostStatus status)
    {
        final boolean isPublisher = PUBLISHER.equals(status.role());
        IntStream.range(isPublisher ? 1 : publisherCount, isPublisher ? publisherCount : hostIds.length)
            .filter((i) -> 0 == hostIds[i]).findFirst().ifPresent((i) -> hostIds[i] = status.hostId());
    }

    private void follow(final HostStatus first)
    {
        System.arraycopy(first.hostIds(), 0, hostIds, 0, hostIds.length);
        index = indexOf(hostId);
        if (index < 0 && indexOf(0) < 0)
        {
            control.failed(new RunException("the run has enough " + role + " hosts without this one"));
        }
    }

    private int indexOf(final long id)
    {
        return IntStream.range(0, hostIds.length).filter((i) -> id == hostIds[i]).findFirst().orElse(-1);
    }

    /** Without a lookup, which can take seconds. */
    private static String hostName()
    {
        try
        {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        }
        catch (final IOException ignored)
        {
            return "an unnamed host";
        }
    }

    /** The last status of another host. */
    private final class Host
    {
        private final Progress publishers = new Progress();
        private final Progress subscribers = new Progress();

        private HostStatus status;
        private long heardNs;

        void onStatus(final HostStatus next)
        {
            status = next;
            heardNs = System.nanoTime();
            next.copyTo(publishers, subscribers);
            if (!next.failure().isEmpty())
            {
                control.failed(new RunException(next.name() + " has failed: " + next.failure()));
            }
            if (next.role().isEmpty())
            {
                control.phase(next.phase());
            }
        }

        boolean hasEnded()
        {
            return null != status && Phase.END == status.phase();
        }
    }
}
