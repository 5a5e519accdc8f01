package io.perigee.journal.inspect;

/**
 * A file of a data directory.
 *
 * @param kind        purpose of the file.
 * @param name        path within the data directory.
 * @param lengthBytes length of the file.
 * @param position    number in its name: log position, or queue offset of the first entry; -1 without one.
 */
public record JournalFile(Kind kind, String name, long lengthBytes, long position)
{
    /** Purpose of a file. */
    public enum Kind
    {
        /** Holds the data directory for a process. */
        LOCK("lock"),
        /** Id, broker and format of the log. */
        IDENTITY("identity"),
        /** What is durable, and where recovery starts. */
        CHECKPOINT("checkpoint"),
        /** The newest part of the log. */
        WINDOW("tail window"),
        /** A segment of the log. */
        SEGMENT("segment"),
        /** Entries of a consume queue. */
        CONSUME_QUEUE("consume queue"),
        /** Checksums of the blocks of such a file. */
        CONSUME_QUEUE_CHECKS("checksums"),
        /** Topics, groups and offsets as of a position of the log. */
        SNAPSHOT("snapshot"),
        /** Where the messages of a key lie, for a stretch of the log. */
        KEY_INDEX("key index"),
        /** When the delayed messages in a stretch of the log are due. */
        TIMER_INDEX("timer index"),
        /** A snapshot that is being written, or that a crash has left half written: the next one removes it. */
        TEMPORARY("temporary"),
        /** Not a file of the journal. */
        FOREIGN("not of the journal");

        private final String text;

        Kind(final String text)
        {
            this.text = text;
        }

        @Override
        public String toString()
        {
            return text;
        }
    }
}
