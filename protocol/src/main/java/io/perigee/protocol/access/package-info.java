/**
 * Identities and rights, as brokers, clients and commands share them.
 */
package io.perigee.protocol.access;
