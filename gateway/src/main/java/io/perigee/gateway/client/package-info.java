/**
 * The producers and consumers that have announced themselves by heartbeats.
 */
package io.perigee.gateway.client;
