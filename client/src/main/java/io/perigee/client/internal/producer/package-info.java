/**
 * How a producer works: routes, retries and limits around one publisher for each broker.
 */
package io.perigee.client.internal.producer;
