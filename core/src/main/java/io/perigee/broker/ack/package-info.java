/**
 * The last stage of a broker's request pipeline, which answers sends and requests once they are committed.
 */
package io.perigee.broker.ack;
