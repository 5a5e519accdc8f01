/**
 * The settings of a broker, and the context that hands them and the shared state to its parts.
 */
package io.perigee.broker.config;
