package io.perigee.broker.producer;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.ProducerSequence;

import java.util.function.IntSupplier;

/**
 * Decides how many sends of an idempotent producer may be unanswered: as many as each program remembers that may get
 * their repeats. These are this broker, a Raft member after an election, and an older release after a downgrade. A
 * promoted slave has another log, so it gets no repeats. Any thread.
 */
public final class WindowGrant implements IntSupplier
{
    /** Brokers that support this record version remember {@link Producer#WIDE_SENDS} sends of a producer. */
    private static final int WIDE_RECORD_VERSION = 6;
    /** Brokers whose frames have this schema version remember {@link Producer#MAX_SENDS}. */
    private static final int WIDEST_SCHEMA_VERSION = 14;

    private final BrokerContext ctx;
    private final ProducerTable producers;
    private final boolean isMember;
    /** A limit that an operator has set shows the release to which the broker may return. */
    private final int maxRecordVersion;

    public WindowGrant(final BrokerContext ctx, final ProducerTable producers)
    {
        final int setting = ctx.get(BrokerContext.MAX_RECORD_VERSION);
        this.ctx = ctx;
        this.producers = producers;
        this.isMember = 0 != ctx.get(BrokerContext.MEMBER_ID);
        this.maxRecordVersion = 0 == setting ? Integer.MAX_VALUE : setting;
    }

    @Override
    public int getAsInt()
    {
        final boolean mayBeNarrow =
            maxRecordVersion < WIDE_RECORD_VERSION || isMember && ctx.replica().membersVersion < WIDE_RECORD_VERSION;
        if (mayBeNarrow && ctx.versions().committed() < WIDE_RECORD_VERSION)
        {
            return ProducerSequence.MAX_UNANSWERED;
        }
        if (maxRecordVersion <= WIDE_RECORD_VERSION ||
            isMember && ctx.replica().membersSchemaVersion < WIDEST_SCHEMA_VERSION)
        {
            return Producer.WIDE_SENDS;
        }

        return producers.window();
    }
}
