package io.perigee.client;

/**
 * Describes an input message that a {@link Processor} could not process, because its handler threw an exception or the
 * resulting output messages were refused.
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
