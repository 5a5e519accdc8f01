package io.perigee.gateway.client;

/**
 * The filter of a subscription.
 *
 * @param type       TAG or SQL92.
 * @param expression as the application has written it.
 * @param version    rises when the client subscribes again or rebalances.
 */
public record Selector(String type, String expression, long version)
{
}
