/**
 * The blocks of log streams: their assembly from frames, and the rings in which subscribers share them.
 */
package io.perigee.client.internal.lowlatency.subscribe.stream;
