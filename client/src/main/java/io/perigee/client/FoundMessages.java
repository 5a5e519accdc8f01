package io.perigee.client;

import java.util.List;

/**
 * Result of a search.
 *
 * @param messages the newest first.
 * @param isCut    true if the search stopped early, so that older messages may also match. To find them, search again
 *                 with a time range that ends before the last message of the list.
 */
public record FoundMessages(List<StoredMessage> messages, boolean isCut)
{
}
