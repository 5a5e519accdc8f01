/**
 * The network as interfaces: links, which deliver every frame in order or end, and datagrams without guarantees.
 * {@code io.perigee.transport.aeron} implements the links; tests use a simulated network.
 */
package io.perigee.transport;

