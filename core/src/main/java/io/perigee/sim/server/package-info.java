/**
 * Brokers and NameServers as processes of a {@link io.perigee.sim.Simulation}, for the test kit and for the simulations
 * of Perigee itself. Not meant for applications.
 */
package io.perigee.sim.server;
