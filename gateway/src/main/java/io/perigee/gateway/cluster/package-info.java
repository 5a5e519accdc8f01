/**
 * The brokers behind the gateway, their ports and their routes.
 */
package io.perigee.gateway.cluster;
