package io.perigee.classic;

import io.perigee.client.ClientContext;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.exception.MQClientException;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * All behaviours against one real cluster. Each test has topics and groups of its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(90)
abstract class ClassicApiSuite
    implements SendBehaviour, QueryBehaviour, GroupBehaviour, ListenerBehaviour, PullBehaviour,
    NamespaceBehaviour, FilterBehaviour, HookBehaviour, TraceBehaviour, RequestBehaviour, DelayBehaviour,
    TransactionBehaviour, LastValueBehaviour, OpenTracingBehaviour
{
    private static final String PROBE = "probe";
    private static final String OFFSETS_DIRECTORY = "perigee.client.localOffsetStoreDir";

    /** It also keeps the media driver of the clients running between tests. */
    private final DefaultMQPullConsumer probe = new DefaultMQPullConsumer(PROBE);
    private RealCluster cluster;
    private Application app;
    private int testCount;
    private boolean isBroken;

    abstract RealCluster launch(Path directory);

    @Override
    public Application app()
    {
        return app;
    }

    @BeforeAll
    void startCluster(@TempDir final Path directory, @TempDir final Path offsets) throws MQClientException
    {
        // All suites have the same names of groups, and run at the same time.
        System.setProperty(OFFSETS_DIRECTORY, offsets.toString());
        System.setProperty(ClientContext.NAMESERVER_TIMEOUT.name(), Application.TIMEOUT_MS + "ms");
        cluster = launch(directory);
        probe.setNamesrvAddr(cluster.nameServers());
        probe.setCredentials(cluster.credentials(Users.OWNER));
        probe.start();
    }

    @BeforeEach
    void startApplication() throws MQClientException
    {
        assumeFalse(isBroken, "the cluster has failed in an earlier test");
        isBroken = true;
        // The test before this one may have restarted the NameServers.
        cluster.await("all brokers are registered", () ->
        {
            probe.createTopic("", PROBE, 1, null);
            return cluster.topology().brokerNames().size() == probe.fetchSubscribeMessageQueues(PROBE).size();
        });
        isBroken = false;
        app = new Application(cluster, "test-" + ++testCount);
        app.start();
    }

    @AfterEach
    void stopApplication()
    {
        CloseHelper.close(app);
        cluster.check();
    }

    @AfterAll
    void stopCluster()
    {
        probe.shutdown();
        System.clearProperty(ClientContext.NAMESERVER_TIMEOUT.name());
        System.clearProperty(OFFSETS_DIRECTORY);
        CloseHelper.close(cluster);
    }
}
