/**
 * TCP with mutual TLS 1.3 of the JDK, for HTTP and for the datagrams between brokers and NameServers. Sockets block,
 * and have threads of their own; agents exchange datagrams with those through bounded queues.
 */
package io.perigee.transport.tcp;
