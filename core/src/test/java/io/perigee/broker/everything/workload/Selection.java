package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.MessageSelector;

import java.util.function.Predicate;

/** A filter, in the forms of both APIs and of the checker. */
enum Selection implements Predicate<Sent>
{
    ALL, TAGS, SQL;

    private static final String CONDITION = Messages.SHARD + " IN ('0', '3')";
    private static final String TAG = "tag-1";
    private static final String ANY_OF = TAG + " || unused";

    @Override
    public boolean test(final Sent sent)
    {
        return switch (this)
        {
            case ALL -> true;
            case TAGS -> TAG.equals(sent.tag());
            case SQL -> !sent.key.isEmpty() && 0 == Messages.shard(sent) % 3;
        };
    }

    Subscription apply(final Subscription subscription)
    {
        return ALL == this ? subscription : TAGS == this ? subscription.tags(ANY_OF) : subscription.sql(CONDITION);
    }

    MessageSelector selector()
    {
        return SQL == this ? MessageSelector.bySql(CONDITION) : MessageSelector.byTag(ALL == this ? "*" : ANY_OF);
    }
}
