/**
 * Constants under RocketMQ's names.
 */
package io.perigee.common;
