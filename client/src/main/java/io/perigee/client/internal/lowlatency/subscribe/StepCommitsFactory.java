package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;

import java.util.function.Supplier;

/** Creates the commits of a subscriber that stores its offsets in steps, which only a master can do. */
public interface StepCommitsFactory
{
    /** @param pulls exist once the subscriber is constructed. */
    OffsetCommits create(
        Connection connection, GroupMembership membership, SubscriberTopics topics, Supplier<Pulls> pulls);
}
