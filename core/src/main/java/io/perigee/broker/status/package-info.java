/**
 * Requests about the broker itself: its role, its positions and its latency.
 */
package io.perigee.broker.status;
