/**
 * A deterministic simulator: one thread, one queue of events, simulated clocks and a simulated network, all derived
 * from one seed. The same seed gives the same run, which the hash of {@link io.perigee.sim.Trace} proves.
 * <p>
 * It replaces the interfaces of {@code io.perigee.transport} and the clocks; brokers and clients run unmodified, each
 * stepped by a {@link io.perigee.sim.SimulatedActor}. Unit tests without a simulated clock use {@link
 * io.perigee.sim.NetworkSettings#instant()}.
 */
package io.perigee.sim;
