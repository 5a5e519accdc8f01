/**
 * The thread of the gateway.
 */
package io.perigee.gateway.loop;
