package io.perigee.protocol;

import java.util.regex.Pattern;

/**
 * Names of clusters. Brokers of several clusters can register with the same NameServers.
 */
public final class ClusterName
{
    /** Cluster of the brokers that name none. */
    public static final String DEFAULT = "DefaultCluster";

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9_-]{1,32}");

    private ClusterName()
    {
    }

    /**
     * Whether a text can name a cluster.
     *
     * @param name from a frame or a setting.
     */
    public static boolean isValid(final String name)
    {
        return VALID.matcher(name).matches();
    }

    /**
     * The cluster of a broker.
     *
     * @param name from a frame; may be empty.
     */
    public static String orDefault(final String name)
    {
        return name.isEmpty() ? DEFAULT : name;
    }
}
