package io.perigee.client.consumer.listener;

/**
 * How a call of a listener has ended, for hooks. A message trace has the ordinal.
 */
public enum ConsumeReturnType
{
    /** It has consumed its messages. */
    SUCCESS,
    /** It has returned after the consume timeout. */
    TIME_OUT,
    /** It has thrown. */
    EXCEPTION,
    /** It has returned null. */
    RETURNNULL,
    /** It wants its messages again. */
    FAILED
}
