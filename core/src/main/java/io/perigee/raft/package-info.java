/**
 * Raft as a pure state machine over byte positions. The caller injects time and randomness, moves the bytes of the log,
 * and carries out the effects. docs/internals/replication.md explains the protocol.
 */
package io.perigee.raft;
