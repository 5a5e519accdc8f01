/**
 * Raft as a state machine without I/O, which uses byte positions in place of log indexes. The caller injects time and
 * randomness, moves the bytes of the log, and carries out the effects. docs/internals/replication.md explains the
 * protocol.
 */
package io.perigee.raft;
