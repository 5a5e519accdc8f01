/**
 * The classes through which applications written for RocketMQ register the hooks of a producer.
 */
package io.perigee.client.impl.producer;
