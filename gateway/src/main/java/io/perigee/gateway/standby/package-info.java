/**
 * Elects one of several gateways for each broker.
 */
package io.perigee.gateway.standby;
