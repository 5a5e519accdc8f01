/**
 * The first stage of the request lane: checks frames, and fills the events of the ring.
 */
package io.perigee.broker.ingress;
