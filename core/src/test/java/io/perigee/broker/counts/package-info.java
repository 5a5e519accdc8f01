/**
 * Counts the work of a fixed load exactly, without a clock.
 */
package io.perigee.broker.counts;
