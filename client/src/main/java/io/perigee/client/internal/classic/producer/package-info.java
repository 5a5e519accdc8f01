/**
 * The classic producer. A send is a {@code SendOperation}, which passes these stages:
 * <ol>
 * <li>{@code MessageSender} encodes the message and bounds the sends in flight, in the caller's thread.</li>
 * <li>{@code ClientInstance} passes the send into a duty cycle of the {@code ProducerAgent}.</li>
 * <li>{@code HeldSends} holds it until a queue can be chosen for it and for earlier sends.</li>
 * <li>{@code SendRouter} starts an attempt at a queue of the {@code ProducerRoute}.</li>
 * <li>{@code BrokerSends} offers it to the publisher of that broker, and ends the attempt.</li>
 * </ol>
 * A stage names only later stages, and sends and routes name none. A retry repeats stages 4 and 5, through one
 * callback. The stage that ends a send completes it, which calls its {@code Outcome}. {@code RequestSender} and
 * {@code TransactionSender} are callers of stage 1.
 */
package io.perigee.client.internal.classic.producer;
