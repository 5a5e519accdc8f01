package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.MessageSelector;

import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A filter, in the forms of both APIs and of the checker. */
enum Selection implements Predicate<Sent>
{
    ALL, TAGS, SQL, MANY_TAGS, KEYS;

    private static final String CONDITION = Messages.SHARD + " IN ('0', '3')";
    private static final String TAG = "tag-1";
    private static final String ANY_OF = TAG + " || unused";
    /** A third of the keys of the first messages. */
    private static final String[] LIST = IntStream.range(0, 500).mapToObj((i) -> "k" + 3 * i).toArray(String[]::new);
    private static final Set<String> LISTED = Set.of(LIST);
    private static final String ANY_OF_MANY = TAG + "||" + String.join("||", LIST);

    @Override
    public boolean test(final Sent sent)
    {
        return switch (this)
        {
            case ALL -> true;
            case KEYS -> LISTED.contains(sent.key);
            case TAGS, MANY_TAGS -> TAG.equals(sent.tag());
            case SQL -> !sent.key.isEmpty() && 0 == Messages.shard(sent) % 3;
        };
    }

    Subscription apply(final Subscription subscription)
    {
        return SQL == this ? subscription.sql(CONDITION) :
            KEYS == this ? subscription.keys(LIST) : subscription.tags(tags());
    }

    MessageSelector selector()
    {
        return SQL == this ? MessageSelector.bySql(CONDITION) :
            KEYS == this ? MessageSelector.byKeys(LIST) : MessageSelector.byTag(tags());
    }

    private String tags()
    {
        return ALL == this ? "*" : TAGS == this ? ANY_OF : ANY_OF_MANY;
    }
}
