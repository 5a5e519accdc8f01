package io.perigee.client;

/**
 * An input of a {@link Processor} for which the handler has thrown, or whose outputs were refused.
 *
 * @param topic       of the input.
 * @param queueId     of the input.
 * @param queueOffset of the input.
 * @param attempts    how often the input has failed in this processor, since the last start or election of the broker.
 * @param error       of the last attempt. With the code HANDLER_FAILED, its cause is the handler's exception.
 */
public record FailedInput(String topic, int queueId, long queueOffset, int attempts, PerigeeException error)
{
}
