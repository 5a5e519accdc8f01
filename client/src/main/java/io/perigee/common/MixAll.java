package io.perigee.common;

/**
 * Constants under RocketMQ's names.
 */
public final class MixAll
{
    /** The property of a hook's context that has the name of a {@code ConsumeReturnType} after a listener has run. */
    public static final String CONSUME_CONTEXT_TYPE = "ConsumeContextType";
    /** The value of the property {@code MSG_TYPE} in a reply. */
    public static final String REPLY_MESSAGE_FLAG = "reply";

    private MixAll()
    {
    }
}
