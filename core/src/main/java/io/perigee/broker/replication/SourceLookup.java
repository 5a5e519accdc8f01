package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.session.SessionHandshake;

/** Finds the broker that the next session fetches from: the master of a slave, or any other member of a group. */
public interface SourceLookup extends AutoCloseable
{
    /** The lookup of a broker's role. Its launcher needs that before the broker is wired. */
    static SourceLookup of(final BrokerContext ctx)
    {
        return ctx.replica().isMember() ? MemberLookup.ofOthers(ctx) : new MasterLookup(ctx);
    }

    /** For a slave that is being promoted. A master that has returned must not be replaced with its own help. */
    static SourceLookup ofOtherSlaves(final BrokerContext ctx)
    {
        return new MasterLookup(ctx, MasterLookup.OTHER_SLAVES);
    }

    /** Start or continue to look; true when that is over. */
    boolean poll(long nowNs);

    /** Null while none is known. */
    BrokerAddress address();

    /** Why no address is known. */
    default ErrorCode failure()
    {
        return ErrorCode.NO_BROKER;
    }

    /** OK if the broker that has answered is a source, and otherwise why its session ends. */
    ErrorCode check(boolean hasName, SessionHandshake handshake);

    /** Whether another source may serve what one has refused. */
    boolean hasAlternatives();

    /** Whether this source only stands in for a master, which may have a record that it lacks. */
    default boolean isStandIn()
    {
        return false;
    }

    /** What a source is called in a sentence. */
    String noun();

    @Override
    default void close()
    {
    }
}
