/**
 * The single writer of the log. It processes the ring's events, appends messages, and advances a master's commit
 * position.
 */
package io.perigee.broker.sequencer;
