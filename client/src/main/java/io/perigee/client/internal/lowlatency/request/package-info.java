/**
 * Requests and replies on publishers and subscribers.
 */
package io.perigee.client.internal.lowlatency.request;
