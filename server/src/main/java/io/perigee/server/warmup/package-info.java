/**
 * Runs the data path against scratch servers, so that the JVM has compiled it when the first real message arrives.
 */
package io.perigee.server.warmup;
