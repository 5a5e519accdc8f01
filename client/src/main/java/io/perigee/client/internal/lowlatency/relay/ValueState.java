package io.perigee.client.internal.lowlatency.relay;

import java.util.stream.Stream;

/**
 * The part that a relay has in the last values of a topic at the target. The bookmark stores it, and a
 * {@link TopicReview} acts on it.
 */
enum ValueState
{
    /** The relay has not switched the values on. It neither switches them off nor changes their limits. */
    UNMANAGED('-'),
    /** The topic was empty at the relay's start. The relay switches the values on at the source's oldest value. */
    FIRST('f'),
    /** The source has set the limits of an unmanaged topic, which may be its start of keeping values. */
    OFFERED('o'),
    /** As {@link #FIRST}, but the relay continues without the values if the target refuses them. */
    DUE('d'),
    /** The relay has switched the values on. */
    KEPT('k'),
    /** The source has dropped its values, or had none at the next message. The relay switches them off. */
    STALE('s');

    final byte code;

    ValueState(final char code)
    {
        this.code = (byte)code;
    }

    static ValueState of(final byte code)
    {
        return Stream.of(values()).filter((state) -> code == state.code).findAny().orElse(UNMANAGED);
    }
}
