package io.perigee.broker.replication;

import io.perigee.journal.checkpoint.Snapshot;

/**
 * The part of a snapshot that a copy has from earlier sessions.
 *
 * @param position  of the snapshot.
 * @param headerCrc of the snapshot.
 * @param length    of the content that is stored, in bytes.
 */
record StoredPart(long position, int headerCrc, int length)
{
    static final StoredPart NONE = new StoredPart(0, 0, 0);
    /** The source sends only its identity, so it need not have that snapshot. */
    static final StoredPart WHOLE = new StoredPart(-1, 0, 0);

    static StoredPart of(final Snapshot snapshot, final long length)
    {
        return snapshot.contentLength() == length ?
            WHOLE : new StoredPart(snapshot.position(), snapshot.headerCrc(), (int)length);
    }

    boolean isPartOf(final Snapshot snapshot)
    {
        return position == snapshot.position() && headerCrc == snapshot.headerCrc() && length > 0 &&
            length < snapshot.contentLength();
    }
}
