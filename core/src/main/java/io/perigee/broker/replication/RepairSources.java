package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.replica.StoredRole;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The other replicas, which may have a record that is damaged at this broker. */
public final class RepairSources
{
    private final BooleanSupplier isEmpty;
    private final Supplier<Stream<SourceLookup>> lookups;
    private final LongFunction<String> unknown;
    private final String fix;

    private RepairSources(
        final BooleanSupplier isEmpty,
        final Supplier<Stream<SourceLookup>> lookups,
        final LongFunction<String> unknown,
        final String fix)
    {
        this.isEmpty = isEmpty;
        this.lookups = lookups;
        this.unknown = unknown;
        this.fix = fix;
    }

    /** The slaves and mirrors that a master remembers, and for a time the unknown replicas before its promotion. */
    public static RepairSources ofMaster(final BrokerContext ctx, final CommitLog log)
    {
        final StoredRole.State role = ctx.roleFile().state();
        final boolean isPromoted = StoredRole.State.PROMOTED == role || StoredRole.State.MASTER == role;
        final long promotionPosition = isPromoted ? log.identity().promotionPosition() : 0;
        final long giveUpNs = ctx.nanoClock().nanoTime() + ctx.get(BrokerContext.SLAVE_ABSENCE);
        // A lookup continues with the next NameServer, and keeps the last address.
        final Map<Integer, SourceLookup> byId = new HashMap<>();
        return new RepairSources(() -> null == ctx.masterAccess() || ctx.replica().slaveIds.isEmpty(),
            () -> ctx.replica().slaveIds.stream()
            .map((id) -> byId.computeIfAbsent(id, (slaveId) -> new MasterLookup(ctx, slaveId))),
            (position) -> position < promotionPosition && ctx.nanoClock().nanoTime() - giveUpNs < 0 ?
            "the old master or one of its slaves" : null,
            "start or upgrade that broker and let it complete its copy of the log");
    }

    /** The master, which queries all its replicas. While this slave does not follow it, the other slaves. */
    public static RepairSources ofSlave(final BrokerContext ctx)
    {
        final SourceLookup others = new MasterLookup(ctx, MasterLookup.OTHER_SLAVES);
        return new RepairSources(() -> false,
            () -> Stream.of(ctx.replica().peerCount > 0 ? new MasterLookup(ctx) : others),
            (position) -> null, "start the master and its other slaves, promote a slave");
    }

    public static RepairSources ofMember(final BrokerContext ctx)
    {
        return new RepairSources(() -> false, () -> MemberLookup.ofEachOther(ctx), (position) -> null,
            "start that member, remove it with 'cluster remove-member'");
    }

    /** Any agent. */
    boolean mayHave(final long position)
    {
        return !isEmpty.getAsBoolean() || null != unknown(position);
    }

    /** The replicas without a lookup that may have a record, as the object of a sentence; null if there are none. */
    String unknown(final long position)
    {
        return unknown.apply(position);
    }

    /** One for each replica. */
    List<SourceLookup> lookups()
    {
        return isEmpty.getAsBoolean() ? List.of() : lookups.get().toList();
    }

    /** What an operator does about a replica that does not answer. */
    String fix()
    {
        return fix;
    }
}
