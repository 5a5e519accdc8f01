package io.perigee.common;

/**
 * Constants under RocketMQ's names.
 */
public final class MixAll
{
    /** In the properties of a hook's context after a listener: the name of a {@code ConsumeReturnType}. */
    public static final String CONSUME_CONTEXT_TYPE = "ConsumeContextType";
    /** The property {@code MSG_TYPE} of a reply. */
    public static final String REPLY_MESSAGE_FLAG = "reply";

    private MixAll()
    {
    }
}
