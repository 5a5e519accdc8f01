package io.perigee.faultlab.group;

import io.perigee.perf.Converters;
import io.perigee.protocol.AckLevel;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.Locale;

/**
 * Options of every experiment with a Raft group.
 */
public final class GroupOptions
{
    @Option(names = "--nodes", paramLabel = "N", description = "members of the Raft group, such as 3 or 5")
    private Integer nodes;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "5k", converter = Converters.Count.class,
        description = "messages per second to the group (default: ${DEFAULT-VALUE})")
    private long ratePerSecond;

    @Option(names = "--level", paramLabel = "LEVEL", defaultValue = "durable",
        description = "durable, replicated or leader; a loss fails the run at each level (default: ${DEFAULT-VALUE})")
    private AckLevel level;

    @Mixin
    private LinkOptions links;

    @Option(names = "--secure", description = "use TLS on all links, and run the load as a user under a policy")
    private boolean isSecure;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** The number of members, or the default if the option is not given. */
    public int nodes(final int defaultNodes)
    {
        return null == nodes ? defaultNodes : nodes;
    }

    public boolean isSecure()
    {
        return isSecure;
    }

    long rate()
    {
        return ratePerSecond;
    }

    LinkOptions links()
    {
        return links;
    }

    String level()
    {
        return level.name().toLowerCase(Locale.ROOT);
    }

    void require(final boolean isValid, final String rule)
    {
        if (!isValid)
        {
            throw new ParameterException(spec.commandLine(), rule);
        }
    }
}
