/**
 * The last stage of the request lane: answers what is committed.
 */
package io.perigee.broker.ack;
