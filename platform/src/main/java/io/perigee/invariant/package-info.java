/**
 * The check of invariants that Raft and the stages of the broker share.
 */
package io.perigee.invariant;
