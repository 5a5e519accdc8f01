/**
 * What the producers and consumers of RocketMQ's shape share: error codes, and the methods of {@code MQAdmin}.
 */
package io.perigee.client.common;
