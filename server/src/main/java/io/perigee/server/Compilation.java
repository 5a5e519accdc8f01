package io.perigee.server;

/**
 * What the optimizing compiler of a server's JVM may compile.
 */
public enum Compilation
{
    /** {@link #LIMITED} for a Raft member that sleeps on its sockets and has few cores; otherwise {@link #FULL}. */
    AUTO,
    /** Only the code that runs for each record. */
    LIMITED,
    /** All but the start-up code. */
    FULL
}
