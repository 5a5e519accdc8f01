/**
 * The parts that the RocketMQ-style producers and consumers share: error codes, and the methods of {@code MQAdmin}.
 */
package io.perigee.client.common;
