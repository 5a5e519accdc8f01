/**
 * The relay: an ordinary client that copies topics from one broker to another, exactly once and in the order of the
 * log. {@link io.perigee.client.internal.lowlatency.relay.Relay} describes the protocol.
 */
package io.perigee.client.internal.lowlatency.relay;
