/**
 * Topics and their queues: the table, and the requests that describe and change it.
 */
package io.perigee.broker.topic;
