/**
 * A subscriber's messages: pulls, deliveries from a master or slave, and direct reads.
 */
package io.perigee.client.internal.lowlatency.subscribe.delivery;
