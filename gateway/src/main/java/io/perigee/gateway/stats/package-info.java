/**
 * Measures the traffic through the gateway, and reports it with the state of a broker in RocketMQ's terms.
 */
package io.perigee.gateway.stats;
