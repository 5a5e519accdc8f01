/**
 * The broker. {@link io.perigee.broker.Broker} launches it and wires its parts, which depend downwards only:
 * <pre>
 *   roles      member   slave
 *   stages     ingress ──► sequencer ──► ack          delivery          checkpoint
 *   features   retry   group   producer   delay   timer   transaction   topic   search   status   filter
 *              lastvalue   watch   access   connection
 *   shared     request   replication   append   session   config   state   metadata   latency
 * </pre>
 * A message is received by {@link io.perigee.broker.ingress.Ingress}, appended by
 * {@link io.perigee.broker.sequencer.LogSequencer}, forced by {@link io.perigee.broker.append.Flusher} and
 * acknowledged by {@link io.perigee.broker.ack.AckStage}. When it is committed,
 * {@link io.perigee.broker.delivery.Dispatcher} enters it in its consume queue, and
 * {@link io.perigee.broker.delivery.Delivery} sends it to consumers. Any other
 * {@link io.perigee.broker.request.Request} passes the same three stages, as a class of its feature.
 */
package io.perigee.broker;
