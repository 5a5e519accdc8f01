/**
 * The source of pulls with a SQL filter, and the agent that evaluates the filters.
 */
package io.perigee.broker.delivery.sql;
