/**
 * Properties, bodies and addresses of messages in the shape of RocketMQ.
 */
package io.perigee.client.internal.classic.message;
