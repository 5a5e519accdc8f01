package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.FeedStatus;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedListDecoder;
import io.perigee.protocol.FeedQueryEncoder;
import io.perigee.protocol.FeedRequestEncoder;
import io.perigee.protocol.FeedState;

import java.util.ArrayList;
import java.util.List;

/** The calls of an operator about feeds. */
final class FeedCalls
{
    private record Page(List<FeedStatus> feeds, boolean hasMore)
    {
    }

    private FeedCalls()
    {
    }

    /** The names are those at the broker, as in the topic of the statuses. */
    static List<FeedStatus> list(final BlockingCalls calls)
    {
        final List<FeedStatus> feeds = new ArrayList<>();
        Page page;
        do
        {
            page = calls.get(page(feeds.isEmpty() ? "" : feeds.getLast().name()), "", AccessRefusals.NEEDS_MONITOR);
            feeds.addAll(page.feeds);
        }
        while (page.hasMore && !page.feeds.isEmpty());
        return feeds;
    }

    static Call<ErrorCode> delete(final String name)
    {
        NameChecks.checkFeed(name);
        return Call.of((out) -> out.write(out.frame(new FeedRequestEncoder()::wrapAndApplyHeader).instanceId(0)
            .position(0).epoch(0).isClosing(0).feedName(out.namespace().qualify(name)).topicName("").encodedLength()),
            Answer::status);
    }

    private static Call<Page> page(final String afterName)
    {
        return Call.of((out) -> out.write(
            out.frame(new FeedQueryEncoder()::wrapAndApplyHeader).afterName(afterName).encodedLength()),
            (answer) -> read(answer.as(new FeedListDecoder()::wrapAndApplyHeader)));
    }

    private static Page read(final FeedListDecoder reply)
    {
        final List<FeedStatus> feeds = new ArrayList<>();
        reply.rows().forEach((row) -> feeds.add(new FeedStatus(
            row.feedName(), FeedState.of(row.state()), row.epoch(), row.position(), row.sinceTimestampMs())));
        return new Page(feeds, 0 != reply.hasMore());
    }
}
