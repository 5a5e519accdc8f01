/**
 * The machinery of the classic API: producers and consumers with threads of their own, on publishers and subscribers.
 */
package io.perigee.client.internal.classic;
