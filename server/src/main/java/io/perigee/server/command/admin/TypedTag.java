package io.perigee.server.command.admin;

import io.perigee.client.internal.shared.TagFilter;

import java.util.Optional;

/** Checks the tag that an operator gives to a message. Brokers accept any tag, as in RocketMQ. */
public final class TypedTag
{
    private TypedTag()
    {
    }

    /** Why an expression such as {@code A || B} cannot name a tag, with the fix; empty if it can, or for null. */
    public static Optional<String> flaw(final String tag)
    {
        final boolean isSelectable =
            null == tag || tag.isEmpty() || !TagFilter.ALL.equals(tag) && TagFilter.split(tag).contains(tag);
        return isSelectable ? Optional.empty() : Optional.of("consumers cannot select the tag '" + tag +
            "': give a message one tag, which is not *, and has no || and no blanks at its ends");
    }
}
