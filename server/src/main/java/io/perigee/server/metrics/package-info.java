/**
 * Metrics in the text format of Prometheus, and the HTTP endpoint that serves them and the health of a server.
 */
package io.perigee.server.metrics;
