/**
 * Converts messages between RocketMQ's forms and Perigee's records.
 */
package io.perigee.gateway.message;
