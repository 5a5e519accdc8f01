/**
 * What the agents of a running broker share: positions, the term, the state of replication, and counters.
 */
package io.perigee.broker.state;
