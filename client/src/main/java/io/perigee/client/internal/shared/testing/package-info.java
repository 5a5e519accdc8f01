/**
 * The places at which the test kit observes clients, or replaces their threads, clocks and network.
 */
package io.perigee.client.internal.shared.testing;
