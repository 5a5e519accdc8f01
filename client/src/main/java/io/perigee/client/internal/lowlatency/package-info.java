/**
 * The machinery of the low-latency API. {@code session} connects to brokers; {@code publish}, {@code subscribe},
 * {@code admin} and {@code transaction} use its sessions. Requests, services and the relay are built on these.
 */
package io.perigee.client.internal.lowlatency;
