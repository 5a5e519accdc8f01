package io.perigee.perf.load;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.Header;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import java.io.File;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A member of an Aeron Cluster in place of a member of a Raft group. Its service keeps no state, and answers each
 * committed message with 8 bytes.
 */
final class ClusterMember implements AutoCloseable
{
    private static final int MAX_REPLAYS = 20;
    /** Of ingress and log. With Aeron's 50, a member sends and writes in small pieces. */
    private static final int FRAGMENT_LIMIT = 1024;

    private final boolean isMerged;
    private final ArchiveServer archive;
    private ConsensusModule consensus;
    private ClusteredServiceContainer container;

    ClusterMember(final LoadSettings settings)
    {
        ClusterChannels.preTouchBuffers();
        isMerged = settings.has(LoadKey.MERGED);
        final ClusterChannels channels = new ClusterChannels(settings);
        final File directory = settings.get(LoadKey.DATA_DIRECTORY).resolve("cluster").toFile();
        archive = new ArchiveServer(settings, (context) -> context
            .maxConcurrentReplays(MAX_REPLAYS)
            .controlChannelEnabled(true)
            .controlChannel(channels.archiveControl(settings.get(LoadKey.MEMBER)))
            .archiveClientContext(new AeronArchive.Context().controlResponseChannel(ClusterChannels.ANY_PORT))
            .replicationChannel(ClusterChannels.ANY_PORT));
        final ConsensusModule.Context consensusContext = new ConsensusModule.Context();
        final Acknowledger service = new Acknowledger();
        final BooleanSupplier isElected =
            () -> ElectionState.CLOSED == ElectionState.get(consensusContext.electionStateCounter());
        final BooleanSupplier isSettled = () -> service.hasSession && isElected.getAsBoolean();
        final ThreadFactory threads = !isMerged ? Thread::new :
            new MemberThreads(isSettled, () -> IdleStrategies.of(settings), archive::alsoRun);
        try
        {
            consensus = ConsensusModule.launch(PeerPart.CONSENSUS.applyTo(consensusContext
                .threadFactory(threads)
                .ingressFragmentLimit(FRAGMENT_LIMIT)
                .logFragmentLimit(FRAGMENT_LIMIT)
                .aeronDirectoryName(settings.get(LoadKey.AERON_DIRECTORY))
                .clusterDir(directory)
                .clusterMemberId(settings.get(LoadKey.MEMBER))
                .clusterMembers(channels.members())
                .ingressChannel(channels.ingress())
                .logChannel(channels.log())
                .replicationChannel(ClusterChannels.ANY_PORT)
                .archiveContext(localArchive(settings))
                .fileSyncLevel("sync".equals(settings.get(LoadKey.FLUSH)) ? 1 : 0)
                .idleStrategySupplier(() -> IdleStrategies.of(settings))
                .errorHandler(ClusterMember::onError), settings));
            container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .threadFactory(threads)
                .logFragmentLimit(FRAGMENT_LIMIT)
                .aeronDirectoryName(settings.get(LoadKey.AERON_DIRECTORY))
                .clusterDir(directory)
                .archiveContext(localArchive(settings))
                .clusteredService(service)
                .idleStrategySupplier(() -> IdleStrategies.of(settings))
                .errorHandler(ClusterMember::onError));
            awaitElection(isElected);
        }
        catch (final RuntimeException exception)
        {
            // The threads of the other parts would keep this process alive.
            close();
            throw exception;
        }
    }

    @Override
    public void close()
    {
        // On one thread, these two would wait for the Archive in vain. They end with the process.
        if (!isMerged)
        {
            CloseHelper.quietCloseAll(container, consensus);
        }
        archive.close();
    }

    /** A client that connects during the election may get no answer. The rig limits this wait. */
    private static void awaitElection(final BooleanSupplier isElected)
    {
        while (!isElected.getAsBoolean())
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static AeronArchive.Context localArchive(final LoadSettings settings)
    {
        return new AeronArchive.Context()
            .aeronDirectoryName(settings.get(LoadKey.AERON_DIRECTORY))
            .controlRequestChannel(ArchiveServer.CONTROL_CHANNEL)
            .controlResponseChannel(ArchiveServer.CONTROL_CHANNEL);
    }

    static void onError(final Throwable throwable)
    {
        System.err.println("cluster: " + throwable);
    }

    private static final class Acknowledger implements ClusteredService
    {
        private volatile boolean hasSession;
        private Cluster cluster;

        @Override
        public void onStart(final Cluster newCluster, final Image snapshot)
        {
            cluster = newCluster;
        }

        @Override
        public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            long result = session.offer(buffer, offset, Long.BYTES);
            while (Publication.BACK_PRESSURED == result || Publication.ADMIN_ACTION == result)
            {
                cluster.idleStrategy().idle();
                result = session.offer(buffer, offset, Long.BYTES);
            }
        }

        @Override
        public void onSessionOpen(final ClientSession session, final long timestamp)
        {
            hasSession = true;
        }

        @Override
        public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason)
        {
        }

        @Override
        public void onTimerEvent(final long correlationId, final long timestamp)
        {
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication snapshot)
        {
        }

        @Override
        public void onRoleChange(final Cluster.Role role)
        {
        }

        @Override
        public void onTerminate(final Cluster ending)
        {
        }
    }
}
