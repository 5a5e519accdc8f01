/**
 * Compares what a build offers to programs, scripts and dashboards with the lists in {@code src/test/resources/api}.
 */
package io.perigee.api;
