/**
 * Services with a hot standby, built on log order and conditional steps. All classes belong to the polling thread.
 * <pre>
 *   inputs, ticks ─► StateMachine ─► OutputBuffer ─► OutputSender ─► step: outputs and a Progress message
 *                                         ▲                                                │
 *                                         └──────── Replica compares and drops ◄───────────┘
 * </pre>
 * {@code Startup} finds a snapshot and creates the {@code Replica}. {@code DefaultServiceInstance} adds the parts that
 * write, and returns to {@code Startup} when the state is void.
 */
package io.perigee.client.internal.lowlatency.service;
