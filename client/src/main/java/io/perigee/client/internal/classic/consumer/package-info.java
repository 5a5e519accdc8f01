/**
 * How a consumer works: allocation, offsets and caches around one subscriber for each broker.
 */
package io.perigee.client.internal.classic.consumer;
