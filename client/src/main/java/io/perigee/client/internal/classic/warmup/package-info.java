/**
 * The scratch producers and consumers with which the classic API warms up.
 */
package io.perigee.client.internal.classic.warmup;
