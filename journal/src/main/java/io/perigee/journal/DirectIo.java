package io.perigee.journal;

/**
 * How segments are written. The guarantees are the same.
 */
public enum DirectIo
{
    /** Past the page cache, where the file system can do that. */
    ON,
    /** Through the page cache. */
    OFF
}
