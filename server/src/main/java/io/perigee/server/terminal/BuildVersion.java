package io.perigee.server.terminal;

import io.perigee.protocol.ProtocolVersion;
import picocli.CommandLine;

import java.io.IOException;
import java.net.JarURLConnection;

/**
 * Version and commit of this build, from the manifest of its jar.
 */
public final class BuildVersion implements CommandLine.IVersionProvider
{
    /** Version of classes that are not in a jar. */
    private static final String UNPACKED = "development";
    private static final String COMMIT_ATTRIBUTE = "Perigee-Commit";
    private static final String UNKNOWN = "unknown";

    @Override
    public String[] getVersion()
    {
        final String commit = commit();
        return new String[]
        {
            "perigee " + current(),
            "protocol " + ProtocolVersion.CURRENT,
            "java " + Runtime.version(),
            "commit " + commit + (UNKNOWN.equals(commit) ? " (built without git history)" : "")
        };
    }

    /** Let a command and all its subcommands print this version. */
    public static CommandLine addTo(final CommandLine command)
    {
        command.getCommandSpec().versionProvider(new BuildVersion());
        command.getSubcommands().values().forEach(BuildVersion::addTo);
        return command;
    }

    public static String current()
    {
        final String version = BuildVersion.class.getPackage().getImplementationVersion();
        return null == version ? UNPACKED : version;
    }

    /** The hash, followed by {@code -modified} if the sources differed from it; or {@code unknown}. */
    public static String commit()
    {
        try
        {
            final String commit =
                BuildVersion.class.getResource("BuildVersion.class").openConnection() instanceof JarURLConnection jar &&
                null != jar.getManifest() ? jar.getMainAttributes().getValue(COMMIT_ATTRIBUTE) : null;
            return null == commit ? UNKNOWN : commit;
        }
        catch (final IOException ignore)
        {
            // An upgrade has replaced the jar of a running server.
            return UNKNOWN;
        }
    }
}
