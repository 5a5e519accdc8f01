/**
 * The classic consumer: allocation, offsets and caches around one subscriber for each broker. A message passes these
 * stages, the first five in a cycle of the {@code RunningConsumer} on an I/O thread:
 * <ol>
 * <li>{@code BrokerConsumers} gives the {@code BrokerConsumer} of each broker its turn.</li>
 * <li>{@code BrokerQueues} polls the subscriber, whose record takes credit until the message is done.</li>
 * <li>{@code QueueIntake} holds a copy until the limits of the cache admit it.</li>
 * <li>{@code QueueWindow} keeps it among the messages that are not consumed yet.</li>
 * <li>A {@code MessageDispatcher} passes it to the thread of a listener, or to a thread that polls.</li>
 * <li>That thread ends it in the window. A later cycle returns the credit, and commits the offset.</li>
 * </ol>
 */
package io.perigee.client.internal.classic.consumer;
