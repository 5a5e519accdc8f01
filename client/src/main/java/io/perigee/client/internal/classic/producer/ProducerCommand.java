package io.perigee.client.internal.classic.producer;

/**
 * Work that any thread can submit to the agent: a send, a route to query, a warm-up, or the results of selectors.
 */
interface ProducerCommand
{
}
