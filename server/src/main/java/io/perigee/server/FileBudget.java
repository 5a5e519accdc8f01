package io.perigee.server;

import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.util.function.Consumer;

import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;

/**
 * Divides the files that a broker may open. The journal needs a bounded number, however much data there is, and ends
 * the broker if it gets none. So clients may take only the rest.
 *
 * @param limit of open files of the process.
 */
public record FileBudget(long limit)
{
    /** Smallest limit with which a broker starts. */
    public static final int MIN_LIMIT = 192;

    /** Those of the JVM and the media driver, and all of the journal but its consume queues. */
    private static final int FIXED_FILES = 112;
    /** A stream in each direction, to send and to receive. */
    private static final int FILES_OF_A_CLIENT = 4;
    /** Most files that are left to HTTP connections and to clients that are being refused. */
    private static final int MAX_SPARE_FILES = 256;
    private static final int SPARE_DIVISOR = 8;

    public static FileBudget ofProcess()
    {
        return new FileBudget(new FileStorageIo().openFileLimit());
    }

    /** Limit that is enough for a number of clients. */
    public static long limitFor(final int clients)
    {
        return FIXED_FILES + MAX_SPARE_FILES + ConsumeQueueStore.maxOpenFiles(Long.MAX_VALUE) +
            (long)FILES_OF_A_CLIENT * clients;
    }

    /** Clients that can be connected at once. */
    public long clients()
    {
        final long spare = Math.min(MAX_SPARE_FILES, limit / SPARE_DIVISOR);
        return (limit - FIXED_FILES - spare - ConsumeQueueStore.maxOpenFiles(limit)) / FILES_OF_A_CLIENT;
    }

    /**
     * Lower the default number of sessions to what the limit allows. Any other number stays.
     *
     * @throws CommandException if the limit is too low for a broker.
     */
    void apply(final PerigeeServerContext context, final Consumer<String> warningHandler)
    {
        final int sessions = context.get(MAX_SESSIONS);
        if (limit < MIN_LIMIT)
        {
            throw new CommandException(ErrorCode.TOO_FEW_OPEN_FILES, "the process may open " + limit +
                " files, but a broker needs " + MIN_LIMIT + ", and " + limitFor(sessions) + " for " + sessions +
                " clients");
        }
        if (clients() < sessions)
        {
            final boolean isDefault = context.isDefault(MAX_SESSIONS);
            context.set(MAX_SESSIONS, isDefault ? (int)clients() : sessions);
            warningHandler.accept(limit + " open files are enough for " + clients() + " clients, " +
                (isDefault ? "so " + MAX_SESSIONS + " is lowered from " : "and more can end the broker, but " +
                MAX_SESSIONS + " is ") + sessions + ": raise ulimit -n to " + limitFor(sessions));
        }
    }
}
