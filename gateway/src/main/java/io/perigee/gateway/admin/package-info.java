/**
 * The requests of {@code mqadmin} about brokers, topics, groups, clients and stored messages. Requests that change a
 * server's configuration or name a file are never served.
 */
package io.perigee.gateway.admin;
