/**
 * Replicated tables in general: their interface, and the rows of a snapshot. Each table is in its feature's package.
 */
package io.perigee.broker.metadata;
