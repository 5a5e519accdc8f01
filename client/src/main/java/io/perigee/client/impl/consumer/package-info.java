/**
 * Where RocketMQ's applications register the hooks of a consumer.
 */
package io.perigee.client.impl.consumer;
