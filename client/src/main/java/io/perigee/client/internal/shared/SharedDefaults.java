package io.perigee.client.internal.shared;

/** The variables and properties of the classic API that are no settings. The low-latency API honours some too. */
public final class SharedDefaults
{
    public static final String NAMESRV_ADDR_PROPERTY = "perigee.namesrv.addr";
    public static final String NAMESRV_ADDR_ENV = "NAMESRV_ADDR";
    public static final String INSTANCE_NAME_PROPERTY = "perigee.client.name";
    /** Names the directory that has the local offsets of all classic consumers. */
    public static final String OFFSETS_DIRECTORY_PROPERTY = "perigee.client.localOffsetStoreDir";

    private SharedDefaults()
    {
    }

    /** Null if neither the property nor the variable is set. */
    public static String nameServers()
    {
        return System.getProperty(NAMESRV_ADDR_PROPERTY, System.getenv(NAMESRV_ADDR_ENV));
    }

    /** Null if the property is not set. */
    public static String instanceName()
    {
        return System.getProperty(INSTANCE_NAME_PROPERTY);
    }
}
