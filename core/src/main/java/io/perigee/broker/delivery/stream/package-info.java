/**
 * The log stream: the log's own records, in blocks, for a session or for all hosts. This package names no pull.
 */
package io.perigee.broker.delivery.stream;
