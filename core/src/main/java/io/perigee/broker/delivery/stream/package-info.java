/**
 * The log stream: the log's own records, in blocks, for a session or for all hosts.
 */
package io.perigee.broker.delivery.stream;
