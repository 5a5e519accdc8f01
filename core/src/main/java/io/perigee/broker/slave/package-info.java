/**
 * The role of a slave or mirror: its sequencer, and its connection to the master.
 */
package io.perigee.broker.slave;
