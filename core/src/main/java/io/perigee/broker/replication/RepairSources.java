package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The other replicas, which may have a record that is damaged at this broker. */
public final class RepairSources
{
    private final BooleanSupplier isEmpty;
    private final Supplier<Stream<SourceLookup>> lookups;
    private final String fix;

    private RepairSources(final BooleanSupplier isEmpty, final Supplier<Stream<SourceLookup>> lookups, final String fix)
    {
        this.isEmpty = isEmpty;
        this.lookups = lookups;
        this.fix = fix;
    }

    /** The slaves and mirrors that a master remembers. */
    public static RepairSources ofMaster(final BrokerContext ctx)
    {
        // A lookup continues with the next NameServer, and keeps the last address.
        final Map<Integer, SourceLookup> byId = new HashMap<>();
        return new RepairSources(() -> null == ctx.masterAccess() || ctx.replica().slaveIds.isEmpty(),
            () -> ctx.replica().slaveIds.stream()
            .map((id) -> byId.computeIfAbsent(id, (slaveId) -> new MasterLookup(ctx, slaveId))),
            "start or upgrade that slave; a stopped one is given up after " + BrokerContext.SLAVE_ABSENCE);
    }

    public static RepairSources ofSlave(final BrokerContext ctx)
    {
        return new RepairSources(
            () -> false, () -> Stream.of(new MasterLookup(ctx)), "start the master, or promote a slave");
    }

    public static RepairSources ofMember(final BrokerContext ctx)
    {
        return new RepairSources(() -> false, () -> MemberLookup.ofEachOther(ctx),
            "start that member, or give it up with 'cluster remove-member'");
    }

    /** Any agent. */
    boolean isEmpty()
    {
        return isEmpty.getAsBoolean();
    }

    /** One for each replica. */
    List<SourceLookup> lookups()
    {
        return lookups.get().toList();
    }

    /** What an operator does about a replica that does not answer. */
    String fix()
    {
        return fix;
    }
}
