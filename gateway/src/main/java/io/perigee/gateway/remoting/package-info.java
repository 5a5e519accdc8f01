/**
 * RocketMQ's remoting protocol: frames, codes, JSON and connections. Independent of Perigee's brokers and client.
 */
package io.perigee.gateway.remoting;
