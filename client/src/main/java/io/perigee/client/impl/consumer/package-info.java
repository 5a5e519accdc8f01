/**
 * The classes through which applications written for RocketMQ register the hooks of a consumer.
 */
package io.perigee.client.impl.consumer;
