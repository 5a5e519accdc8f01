package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.LinkSharing;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.AeronClientContext;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Clients that connect at once and stay connected, with one thread and one media driver. They are publishers that store
 * one message each, or admins that query the leader and have no standby links.
 */
final class Wave implements Agent, AutoCloseable
{
    static final String TOPIC = "wave";
    /** With the default, 1,500 links would take 18 GiB of this host's shared memory. */
    static final int TERM_LENGTH = 128 * 1024;

    /** A poll visits all streams of its media driver, so one driver for all clients would be the bottleneck. */
    static final int MAX_CLIENTS = 100;

    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Publisher> unsent = new ArrayList<>();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);
    private final List<Admin> admins = new ArrayList<>();
    private final Map<Admin, AdminRequest> requests = new HashMap<>();
    private final Set<AutoCloseable> served = ConcurrentHashMap.newKeySet();
    private PerigeeClient driver;
    private AgentRunner runner;

    /** Create the clients, which do not connect yet. The caller closes this also after a failure. */
    void prepare(final GroupRig rig, final BrokerInfo leader, final int count, final boolean isLeaderOnly)
    {
        driver = newDriver(rig, leader);
        for (int i = 0; i < count; i++)
        {
            if (isLeaderOnly)
            {
                admins.add(driver.admin(leader));
            }
            else
            {
                addPublisher(driver.addPublisher(TOPIC, 0));
            }
        }
    }

    void start(final ErrorHandler errorHandler)
    {
        runner = new AgentRunner(new SleepingMillisIdleStrategy(), errorHandler, null, this);
        AgentRunner.startOnThread(runner);
    }

    /** Clients whose request has succeeded. */
    int served()
    {
        return served.size();
    }

    @Override
    public int doWork()
    {
        final int workCount = publishers.stream().mapToInt(Publisher::poll).sum();
        unsent.removeIf((publisher) -> publisher.offer(body, 0, body.capacity()) > 0);
        return workCount + admins.stream().mapToInt(this::pollAdmin).sum();
    }

    @Override
    public String roleName()
    {
        return "wave";
    }

    @Override
    public void close()
    {
        CloseHelper.close(runner);
        publishers.forEach(Publisher::closeNow);
        CloseHelper.closeAll(admins);
        CloseHelper.close(driver);
    }

    private int pollAdmin(final Admin admin)
    {
        final AdminRequest request = requests.computeIfAbsent(admin, (first) -> first.requestTopic(TOPIC));
        final int workCount = admin.poll();
        if (request.isDone())
        {
            onAnswer(admin, request.status(), () -> requests.remove(admin));
        }
        return workCount;
    }

    private void addPublisher(final Publisher publisher)
    {
        publishers.add(publisher.ackHandler((sequence, answers, status, queueId, queueOffset, position, length) ->
            onAnswer(publisher, ErrorCode.of(status), () -> unsent.add(publisher))));
        unsent.add(publisher);
    }

    private void onAnswer(final AutoCloseable client, final ErrorCode status, final Runnable retry)
    {
        if (ErrorCode.OK == status)
        {
            served.add(client);
        }
        else
        {
            retry.run();
        }
    }

    private static PerigeeClient newDriver(final GroupRig rig, final BrokerInfo member)
    {
        final AeronClientContext aeron = new AeronClientContext().set(AeronClientContext.SEND_TERM_LENGTH, TERM_LENGTH);
        // Each client stands for a process, so none shares a link.
        final PerigeeClient client =
            PerigeeClient.connect(rig.newContext(Kind.USER, aeron).set(ClientContext.LINKS, LinkSharing.OWN));
        // The first link launches the driver, which would spread the wave over seconds.
        client.context().transport().connect(member.address(), Lane.REQUEST).close();
        return client;
    }
}
