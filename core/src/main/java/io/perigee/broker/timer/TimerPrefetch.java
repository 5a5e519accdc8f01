package io.perigee.broker.timer;

import org.agrona.collections.LongArrayList;

/** Asks for the records of queued timers that leave the tail window to be read into memory. */
final class TimerPrefetch extends LoaderRequest
{
    /** The loader removes those that it has read. */
    final LongArrayList positions = new LongArrayList();
}
