package io.perigee.client.internal.producer;

/**
 * An order of an application thread to the producer's I/O thread.
 */
interface ProducerCommand
{
    /** Called by the I/O thread. */
    void execute(ProducerAgent agent);

    /** The I/O thread has ended and will not execute this. Called by any thread. */
    void abandon(long nowNs);
}
