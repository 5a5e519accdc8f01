package io.perigee.protocol;

/**
 * Which brokers a RouteQuery asks for.
 */
public final class RouteScope
{
    /** The masters with a topic. */
    public static final int MASTERS = 0;
    /** Their slaves, too. */
    public static final int REPLICAS = 1;
    /** The master with a name, which stands in the place of the topic. */
    public static final int NAMED_MASTER = 2;

    /** The broker id, in the first two scopes, of a broker that has no registered replica with the topic. */
    public static final int AWAY = -1;

    private RouteScope()
    {
    }
}
