/**
 * SQL filters: compiles a condition with the selector library of ActiveMQ Artemis, and evaluates it for a message.
 */
package io.perigee.broker.filter;
