package io.perigee.common;

/**
 * Constants under RocketMQ's names.
 */
public final class MixAll
{
    /**
     * The name of a property in a consume hook's context. After the listener has run, its value is the name of a
     * {@code ConsumeReturnType}.
     */
    public static final String CONSUME_CONTEXT_TYPE = "ConsumeContextType";
    /** The value of the property {@code MSG_TYPE} in a reply. */
    public static final String REPLY_MESSAGE_FLAG = "reply";

    private MixAll()
    {
    }
}
