package io.perigee.faultlab.group;

import io.perigee.perf.Converters;
import io.perigee.perf.process.Impairment;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Options that impair the links between all hosts of an experiment. Each of them needs network namespaces.
 */
final class LinkOptions
{
    @Option(names = "--round-trip", paramLabel = "TIME", converter = Converters.Duration.class,
        description = "between any two hosts, in network namespaces (default: none)")
    private long roundTripNs;

    @Option(names = "--link-rate", paramLabel = "BITS", converter = Converters.Count.class,
        description = "bits per second of the link to each host, such as 20m (default: no limit)")
    private long bitsPerSecond;

    @Option(names = "--link-queue", paramLabel = "BYTES", defaultValue = "128KiB", converter = Converters.Bytes.class,
        description = "that can wait for a link with a rate; further packets are dropped (default: ${DEFAULT-VALUE})")
    private long queueLengthBytes;

    @Option(names = "--link-loss", paramLabel = "P", converter = Converters.Percent.class,
        description = "percentage of packets that are dropped at random (default: none)")
    private double lossPercent;

    @Option(names = "--link-reorder", paramLabel = "P", converter = Converters.Percent.class,
        description = "percentage of packets that are late, so that others overtake them (default: none)")
    private double reorderPercent;

    @Option(names = "--link-late", paramLabel = "TIME", defaultValue = "3ms", converter = Converters.Duration.class,
        description = "of each packet that --link-reorder selects (default: ${DEFAULT-VALUE})")
    private long lateNs;

    @Option(names = "--link-dup", paramLabel = "P", converter = Converters.Percent.class,
        description = "percentage of packets that arrive twice (default: none)")
    private double duplicatePercent;

    @Option(names = "--mtu", paramLabel = "BYTES",
        description = "of each host's interface, up to 9000; fragments are then dropped (default: 1500)")
    private int mtu;

    @Option(names = "--path-mtu", paramLabel = "BYTES",
        description = "longer packets are dropped without an ICMP error (default: no limit)")
    private int pathMtu;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** {@link Impairment#NONE} without these options. */
    Impairment impairment()
    {
        try
        {
            return new Impairment(roundTripNs, bitsPerSecond, 0 == bitsPerSecond ? 0 : queueLengthBytes, lossPercent,
                reorderPercent, 0 == reorderPercent ? 0 : lateNs, duplicatePercent, mtu, pathMtu);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage());
        }
    }

    boolean isImpaired()
    {
        return !Impairment.NONE.equals(impairment());
    }
}
