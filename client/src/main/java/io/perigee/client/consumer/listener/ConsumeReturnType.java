package io.perigee.client.consumer.listener;

/**
 * The way in which a call of a listener has ended, as reported to hooks. A message trace records the ordinal of the
 * constant.
 */
public enum ConsumeReturnType
{
    /** The listener has consumed its messages. */
    SUCCESS,
    /** The listener has returned after the consume timeout. */
    TIME_OUT,
    /** The listener has thrown an exception. */
    EXCEPTION,
    /** The listener has returned null. */
    RETURNNULL,
    /** The listener has returned a status that requests its messages again. */
    FAILED
}
