package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.Cores;
import io.perigee.platform.thread.DiskInterrupts;
import io.perigee.platform.thread.PlacementSettings;

/**
 * Where the flusher of a placed broker runs. With sync flush every message waits for it. On two cores it joins the hot
 * thread, so that a force involves one core and does not wait behind the compilers; that helps only if this core also
 * takes the disk's interrupt. With more cores, both flusher and interrupt belong on the other cores.
 *
 * @param cores of the flusher.
 * @param flaw  that placement cannot remove; empty for none.
 * @param fix   of the flaw.
 */
public record FlusherPlacement(Cores cores, String flaw, String fix)
{
    public static FlusherPlacement of(final PerigeeServerContext context, final CoreLayout layout)
    {
        return FlushMode.SYNC == context.get(BrokerContext.FLUSH_MODE) ?
            ofSyncFlush(layout, DiskInterrupts.tryFind(context.get(JournalContext.DIRECTORY))) :
            new FlusherPlacement(layout.others(), "", "");
    }

    /** @param interrupts null if they are unknown. */
    static FlusherPlacement ofSyncFlush(final CoreLayout layout, final DiskInterrupts interrupts)
    {
        final boolean hasSpareCores = layout.hot().count() > 1 || layout.others().count() > 1;
        final Cores best = hasSpareCores ? layout.others() : layout.hot();
        if (null == interrupts)
        {
            return new FlusherPlacement(best, "the interrupt of the data directory's disk cannot be found",
                "if sync flush has a long tail, check in /proc/interrupts that it arrives at " + best.text());
        }
        if (interrupts.reach(best))
        {
            return new FlusherPlacement(best, "", "");
        }

        return new FlusherPlacement(layout.others(),
            "the disk's interrupt arrives at " + interrupts.cores().text() + " instead of " + best.text() +
            ", which can lengthen the tail of sync flush", fix(layout, interrupts, best));
    }

    private static String fix(final CoreLayout layout, final DiskInterrupts interrupts, final Cores best)
    {
        if (interrupts.reach(layout.others()))
        {
            return "use " + PlacementSettings.CORES + "=" + layout.others() + " at broker and clients";
        }
        if (!interrupts.movable().isEmpty())
        {
            return "write " + best + " to /proc/irq/N/smp_affinity_list for N = " +
                String.join(", ", interrupts.movable()) + ", and keep irqbalance from changing it";
        }

        return "give the process " + interrupts.cores().text() + ", and name other cores in " +
            PlacementSettings.CORES + " at broker and clients: Linux does not let this interrupt move";
    }
}
