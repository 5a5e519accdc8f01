package io.perigee.client;

import java.util.List;

/**
 * Result of a search.
 *
 * @param messages the newest first.
 * @param isCut    true if the search stopped early, so that older messages may match: search again in the time before
 *                 the last message of the list.
 */
public record FoundMessages(List<StoredMessage> messages, boolean isCut)
{
}
