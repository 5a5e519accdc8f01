package io.perigee.gateway;

import io.perigee.process.JavaCommand;
import io.perigee.process.RocketMqServers;
import io.perigee.server.FreePorts;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Starts Apache's servers with small files and heaps. The build fetches their jars for the long tests only.
 */
public final class RealRocketMq
{
    private static final Path LIB = Path.of("../..", "perf", "rocketmq", "target", "lib");
    private static final List<String> FLAGS = List.of("-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final List<String> SETTINGS = List.of("brokerName=broker-a",
        "mappedFileSizeCommitLog=67108864", "mappedFileSizeConsumeQueue=60000", "mappedFileSizeTimerLog=4194304",
        "maxHashSlotNum=100000", "maxIndexNum=1000000", "enablePropertyFilter=true", "recallMessageEnable=true",
        // With their defaults, these two flushers take a third of a core.
        "timerFlushIntervalMs=15000", "transactionMetricFlushInterval=500",
        // A busy machine must not cause refusals.
        "brokerFastFailureEnable=false", "osPageCacheBusyTimeOutMills=60000");

    /**
     * @param settings further lines of broker.conf.
     */
    public static RocketMqServers start(final Path home, final String... settings)
    {
        assertTrue(Files.isDirectory(LIB), "RocketMQ's jars are missing: run mvn -f perf/rocketmq/pom.xml");
        return new RocketMqServers(LIB, home, FreePorts.find("127.0.0.1", RocketMqServers.PORTS),
            Stream.concat(SETTINGS.stream(), Stream.of(settings)).toList(), RealRocketMq::command).start();
    }

    private static List<String> command(
        final boolean isBroker, final String jars, final List<String> flags, final String main, final List<String> args)
    {
        final String kit = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter((entry) -> entry.matches(".*(perigee-process-[^/]*|/process/target/classes)"))
            .findFirst().orElseThrow();
        return JavaCommand.of(
            jars + File.pathSeparator + kit, Stream.concat(FLAGS.stream(), flags.stream()).toList(), main, args);
    }
}
