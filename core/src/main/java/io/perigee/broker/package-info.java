/**
 * The broker. {@link io.perigee.broker.Broker} launches it and wires its parts:
 * <pre>
 *   checkpoint      request ──► search      delivery
 *   recovery,       ingress,    by key,     dispatcher,
 *   snapshots       log, ack    by time     pulls
 *        │             │           │           │
 *        └─────────────┴─────┬─────┴───────────┘
 *                            ▼
 *          metadata          session            config
 *          topics, groups    of a client        settings, positions, counters
 * </pre>
 * A message is received by {@link io.perigee.broker.ingress.Ingress}, appended by
 * {@link io.perigee.broker.sequencer.LogSequencer}, forced by {@link io.perigee.broker.append.Flusher} and
 * acknowledged by {@link io.perigee.broker.ack.AckStage}. When it is committed,
 * {@link io.perigee.broker.delivery.Dispatcher} enters it in its consume queue, and
 * {@link io.perigee.broker.delivery.Delivery} sends it to consumers.
 */
package io.perigee.broker;
