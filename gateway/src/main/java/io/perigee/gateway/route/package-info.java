/**
 * The gateway as a NameServer.
 */
package io.perigee.gateway.route;
