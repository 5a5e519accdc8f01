package io.perigee.protocol;

/**
 * Which brokers a RouteQuery asks for. Clients before version 9 would take a slave for a broker with its own queues.
 */
public final class RouteScope
{
    /** The masters with a topic. */
    public static final int MASTERS = 0;
    /** Their slaves, too. */
    public static final int REPLICAS = 1;
    /** The master with a name, which stands in the place of the topic. */
    public static final int NAMED_MASTER = 2;

    private RouteScope()
    {
    }
}
