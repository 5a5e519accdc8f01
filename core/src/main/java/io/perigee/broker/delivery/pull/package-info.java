/**
 * The parts that all pulls share: states, turns, prefetching and frames. This package names no source.
 */
package io.perigee.broker.delivery.pull;
