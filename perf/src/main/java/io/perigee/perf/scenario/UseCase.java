package io.perigee.perf.scenario;

import java.util.Locale;

/**
 * The way of a message from the publisher to the handler that checks it.
 */
public enum UseCase
{
    /** Each subscriber reads the whole topic. */
    PUB_SUB,
    /** A processor turns each message into two outputs. */
    STEPS,
    /** A subscriber reads two topics in the order of the log. */
    LOG_ORDER,
    /** A service with a standby answers each message. */
    SERVICE,
    /** A responder answers each message. */
    REQUESTS,
    /** The subscribers divide the instruments of a market by lists of keys. */
    KEYS,
    /** The same by lists of tags. */
    TAGS,
    /** The same by one prefix each. */
    PREFIXES,
    /** The same by ten patterns each, which have two stars. */
    STARS,
    /** One subscriber reads that market without a filter. */
    UNFILTERED,
    /** The same beside many subscribers whose patterns match nothing. */
    MATCH_NOTHING,
    /** One subscriber reads the market with a prefix of all its keys. */
    MATCH_ALL,
    /** The market is silent, and a subscriber changes its watch list. */
    LIST_CHANGES,
    /** A subscriber reads the tail, while another one filters a backlog. */
    FILTER,
    /** Subscribers read snapshots, and a slow one conflates. */
    LAST_VALUES;

    /** Name in workload files. */
    public String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it has loops and figures of its own, and a command that prints them. */
    public boolean isMeasuredAlone()
    {
        return ordinal() >= LIST_CHANGES.ordinal();
    }
}
