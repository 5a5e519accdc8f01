package io.perigee.journal.replica;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The content of {@code DIR/role}, one line of text. It outranks the settings, so that no restart with old options
 * makes a second master of a log. Each change of the role is stored here first, and completed by the next launch.
 *
 * @param state    of the directory.
 * @param brokerId that the broker has as a slave.
 * @param epoch    of a promotion that is to be completed; for an outdated Raft member the end of its log; or 0.
 * @param master   address that a slave has followed last, in printable ASCII; or empty.
 */
public record StoredRole(State state, int brokerId, long epoch, String master)
{
    private static final int MAX_LENGTH = 512;
    private static final int MAX_BROKER_ID = 999_999;

    /** What the directory holds. */
    public enum State
    {
        /** There is no file: the settings decide. */
        NONE,
        /** The log of a slave that was promoted. */
        MASTER,
        /** The log of a slave that is to branch off. */
        PROMOTED,
        /** A copy of the master's log. */
        SLAVE,
        /** The same, whose master has a new identity. */
        BRANCHED,
        /** The same, which the master has refused. It may be the only copy of some records, and is never deleted. */
        REFUSED,
        /** The first segments of a copy. */
        COPYING,
        /** A log that ends before the start of the master's, to be deleted. */
        OUTDATED,
        /** The log of a master whose slave was promoted, to be kept aside. */
        REPLACED
    }

    /** The role of a directory. Changes nothing. */
    public static StoredRole read(final JournalContext context)
    {
        final Path path = context.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ROLE_FILE);
        if (!context.storageIo().exists(path))
        {
            return new StoredRole(
                State.NONE, 1 + Math.floorMod(context.get(JournalContext.NEW_LOG_ID), MAX_BROKER_ID), 0, "");
        }

        final ByteBuffer bytes = ByteBuffer.allocate(MAX_LENGTH);
        try (StorageFile file = context.storageIo().openForReading(path))
        {
            file.read(0, bytes);
        }
        final String line = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).strip();
        for (final State state : State.values())
        {
            if (State.NONE != state && line.matches(state + " [1-9][0-9]{0,5} [0-9]{1,18}( [ -~]+)?"))
            {
                final String[] words = line.split(" ", 4);
                return new StoredRole(
                    state, Integer.parseInt(words[1]), Long.parseLong(words[2]), words.length > 3 ? words[3] : "");
            }
        }
        throw new JournalException(JournalException.Kind.INVALID,
            path + " is damaged: delete it, and start the broker with --role slave unless it was the master last");
    }

    /** Of an outdated Raft member: the end of the log that a copy replaces. */
    public long replacedEndPosition()
    {
        return State.OUTDATED == state ? epoch : 0;
    }

    /** Store this role durably, and return it. */
    public StoredRole write(final JournalContext context)
    {
        final StorageIo storageIo = context.storageIo();
        final Path directory = context.get(JournalContext.DIRECTORY);
        final Path path = directory.resolve(DirectoryLayout.ROLE_FILE);
        final Path temporary = directory.resolve(DirectoryLayout.NEW_ROLE_FILE);
        storageIo.delete(temporary);
        try
        {
            writeAndClose(storageIo.create(temporary));
            storageIo.rename(temporary, path);
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind() || !storageIo.exists(path))
            {
                throw ex;
            }
            // The line lies in one sector, which a device writes whole or not at all.
            writeAndClose(storageIo.open(path));
        }
        storageIo.forceDirectory(directory);
        return this;
    }

    /** Spaces replace the rest of a longer line. */
    private void writeAndClose(final StorageFile file)
    {
        try (file)
        {
            final String line = state + " " + brokerId + " " + epoch + " " + master + "\n";
            final String rest = " ".repeat((int)Math.max(0, file.lengthBytes() - line.length()));
            file.write(0, StandardCharsets.US_ASCII.encode(line + rest));
            file.force(0, file.lengthBytes());
        }
    }
}
