/**
 * The read path: builds consume queues, and sends messages to the pulls that wait for them.
 * <p>
 * The package {@code pull} schedules pulls and encodes their frames. Each pull has one source:
 * <ul>
 * <li>{@code queue}: the messages of a queue;</li>
 * <li>{@code sql}: those of them that pass a SQL filter;</li>
 * <li>{@code values}: the last values of a queue. Unless the pull conflates, it then turns to {@code queue};</li>
 * <li>{@code log}: whole topics in log order.</li>
 * </ul>
 * The first three share a cursor, and can also select by key and tag, for which {@code keys} has the lists.
 */
package io.perigee.broker.delivery;
