/**
 * Serves RocketMQ's clients and tools, as a client of Perigee's brokers. One thread owns all state.
 * <p>
 * Each of these packages uses only those before it: {@code loop} (the thread), {@code remoting} (the protocol),
 * {@code cluster} (the brokers), {@code request} (handlers and rights), {@code client} (heartbeats) and {@code message}
 * (conversions). Every other package is a feature, with a line in {@code GatewayFeatures}.
 */
package io.perigee.gateway;
