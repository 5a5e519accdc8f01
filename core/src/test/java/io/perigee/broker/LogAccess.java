package io.perigee.broker;

import io.perigee.journal.log.CommitLog;

/** The log of a running broker, for simulations in other packages. */
public final class LogAccess
{
    public static CommitLog of(final Broker broker)
    {
        return broker.log();
    }
}
