package io.perigee.perf.load;

import io.perigee.perf.process.ParentWatch;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import org.agrona.CloseHelper;

import java.nio.file.Path;

/**
 * Main class of the JVM that replaces the broker in measurements of Aeron: a media driver with an echo, an Archive or
 * a member of a Cluster.
 */
public final class AeronProcess
{
    private AeronProcess()
    {
    }

    /**
     * Serve until the standard input ends.
     *
     * @param args settings file of the run.
     */
    public static void main(final String[] args)
    {
        final LoadSettings settings = LoadSettings.read(Path.of(args[0]));
        final AutoCloseable server = null == settings.get(LoadKey.PEER) ? new RawEcho(settings) :
            Peer.CLUSTER == settings.get(LoadKey.PEER) ? new ClusterMember(settings) : new ArchiveServer(settings);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> CloseHelper.quietClose(server), "perf-aeron-close"));
        System.out.println("ready");
        ParentWatch.awaitEndOfInput();
    }
}
