/**
 * How a subscriber works: a session for requests and commits, a session for messages.
 */
package io.perigee.client.internal.lowlatency.subscribe;
