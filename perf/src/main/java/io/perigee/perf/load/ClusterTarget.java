package io.perigee.perf.load;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentInvoker;

import java.util.concurrent.TimeUnit;

/**
 * A client of Aeron Cluster over UDP. A message is acknowledged when the service has answered it. The thread of the
 * publisher runs the media driver too.
 */
final class ClusterTarget extends LoadTarget
{
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private final MediaDriver driver;

    ClusterTarget(final LoadSettings settings)
    {
        super(settings);
        ClusterChannels.preTouchBuffers();
        driver = MediaDriver.launch(RawAeron.driverContext(settings).threadingMode(ThreadingMode.INVOKER));
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final Aeron aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driver.sharedAgentInvoker()));
        final ClusterChannels channels = new ClusterChannels(settings);
        return new ClusterPublisher(ackListener, new AeronCluster.Context()
            .aeron(aeron)
            .ownsAeronClient(true)
            .agentInvoker(driver.sharedAgentInvoker())
            .ingressChannel(channels.ingress())
            .ingressEndpoints(channels.ingressEndpoints())
            .egressChannel(channels.egress())
            .messageTimeoutNs(CONNECT_TIMEOUT_NS));
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        throw new RunException("Aeron Cluster has no subscribers");
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(driver);
    }

    private static final class ClusterPublisher implements LoadPublisher, EgressListener
    {
        private final AckListener ackListener;
        private final AeronCluster cluster;
        private final AgentInvoker driver;
        private final AgentInvoker conductor;
        private int answers;

        ClusterPublisher(final AckListener ackListener, final AeronCluster.Context context)
        {
            this.ackListener = ackListener;
            this.cluster = AeronCluster.connect(context.egressListener(this));
            this.driver = context.agentInvoker();
            this.conductor = context.aeron().conductorAgentInvoker();
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            final long result = cluster.offer(buffer, offset, length);
            if (result <= 0 && Publication.BACK_PRESSURED != result && Publication.ADMIN_ACTION != result)
            {
                throw new RunException("Aeron Cluster does not take messages: " + Publication.errorString(result));
            }

            return result > 0;
        }

        @Override
        public int poll()
        {
            final int driverWorkCount = driver.invoke() + conductor.invoke();
            answers = 0;
            int workCount = 0;
            // One poll reads only 10 fragments.
            for (int fragments = 1; fragments > 0 && workCount < RawAeron.FRAGMENT_LIMIT; workCount += fragments)
            {
                fragments = cluster.pollEgress();
            }
            if (answers > 0)
            {
                ackListener.onSettled(answers, true);
            }

            return driverWorkCount + workCount;
        }

        @Override
        public void onMessage(
            final long sessionId,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            answers++;
        }

        @Override
        public void close()
        {
            cluster.close();
        }
    }
}
