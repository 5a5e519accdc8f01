/**
 * The list of connected clients: the sessions of both lanes, and the connections that gateways report. It is kept in
 * memory only, and each replica has its own.
 */
package io.perigee.broker.connection;
