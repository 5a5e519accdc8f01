/**
 * The way to a broker, for clients and replicas alike: the query for its route, and the outgoing session.
 */
package io.perigee.transport.session;
