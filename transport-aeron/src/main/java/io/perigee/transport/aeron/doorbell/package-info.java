/**
 * Doorbells between a broker and the clients that share its memory: a flag in a mapped file tells that a thread sleeps,
 * and a byte on a Unix socket wakes its selector.
 */
package io.perigee.transport.aeron.doorbell;
