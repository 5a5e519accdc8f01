package io.perigee.broker.request;

import io.perigee.protocol.RunPlace;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;

/**
 * The unit of the {@link ReplyPool}: rows that are neighbours in memory, and room for their places.
 */
final class ReplyBlock
{
    static final int MAX_ROWS = 64;
    /** A block that has no room for the next places is on average half full, and so replaces as many rows. */
    static final int MAX_PLACES = 2 * MAX_ROWS;

    final Reply[] rows = new Reply[MAX_ROWS];
    final UnsafeBuffer places = new UnsafeBuffer(new byte[MAX_PLACES * RunPlace.LENGTH]);
    int rowCount;
    int placesLength;
    /** The following block of its queue; null in the last one. */
    ReplyBlock next;

    ReplyBlock()
    {
        Arrays.setAll(rows, (index) -> new Reply(this, index));
    }

    /** Whether one more row fits, with so many bytes of places. */
    boolean hasRoom(final int length)
    {
        return rowCount < MAX_ROWS && placesLength + length <= places.capacity();
    }

    void clear()
    {
        rowCount = 0;
        placesLength = 0;
        next = null;
    }
}
