/**
 * The single writer of the log: the loop over the ring's events, the appending of messages, and a master's commit.
 */
package io.perigee.broker.sequencer;
