package io.perigee.broker.state;

import io.perigee.journal.JournalContext;
import io.perigee.journal.replica.StoredRole;
import org.agrona.concurrent.EpochClock;

/** The role that the data directory records. Changes wait for the disk; one thread at a time. */
public final class RoleFile
{
    private final JournalContext journal;
    private final EpochClock epochClock;
    private StoredRole stored;

    public RoleFile(final JournalContext journal, final EpochClock epochClock)
    {
        this.journal = journal;
        this.epochClock = epochClock;
        stored = StoredRole.read(journal);
    }

    public StoredRole stored()
    {
        return stored;
    }

    public StoredRole.State state()
    {
        return stored.state();
    }

    public void store(final StoredRole.State state)
    {
        store(state, stored.master(), 0);
    }

    /** Store a state, the address of the member to copy from, and the end of the log that the copy replaces. */
    public void store(final StoredRole.State state, final String source, final long endPosition)
    {
        stored = new StoredRole(state, stored.brokerId(), endPosition, source).write(journal);
    }

    /** Store the master that a slave follows; writes nothing if that is stored. */
    public void storeMaster(final String address)
    {
        final StoredRole role = new StoredRole(StoredRole.State.SLAVE, stored.brokerId(), 0, address);
        stored = role.equals(stored) ? role : role.write(journal);
    }

    /** Store a promotion. The time of day only orders two slaves that were promoted from the same log. */
    public void storePromotion(final long lastEpoch)
    {
        final long epoch = Math.max(lastEpoch + 1, epochClock.time());
        stored = new StoredRole(StoredRole.State.PROMOTED, stored.brokerId(), epoch, "").write(journal);
    }
}
