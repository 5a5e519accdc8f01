/**
 * Where RocketMQ's applications register the hooks of a producer.
 */
package io.perigee.client.impl.producer;
