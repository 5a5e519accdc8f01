package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.FeedStatus;
import io.perigee.client.TopicInfo;
import io.perigee.client.TransactionInfo;
import io.perigee.protocol.FeedState;
import io.perigee.server.command.admin.ExpiredMessages;
import io.perigee.server.command.admin.GroupSum;
import io.perigee.server.command.admin.TopicSum;
import io.perigee.server.command.print.ClusterTable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of one broker with its replicas. Not changed after it is published.
 *
 * @param name     of the broker.
 * @param replicas as {@code perigee cluster} lists them.
 * @param storage  of each replica that has reported it, by its id.
 * @param faults   one line for each replica that is silent or not in sync.
 * @param content  as of the last answer.
 * @param isStale  whether the last request for the content has failed, or is overdue.
 */
record BrokerSample(
    String name,
    ClusterTable replicas,
    Map<Integer, Admin.Storage> storage,
    List<String> faults,
    Content content,
    boolean isStale)
{
    BrokerSample staleFor(final List<String> reasons)
    {
        return new BrokerSample(name, replicas, storage, reasons, content, true);
    }

    /**
     * A topic at this broker.
     *
     * @param sum       of its queues.
     * @param perSecond messages that were stored since the previous sample.
     */
    record Topic(TopicSum sum, double perSecond)
    {
    }

    /**
     * Topics and groups.
     *
     * @param asOfMs     when the reading started, in milliseconds since the epoch; 0 if the broker never answered.
     * @param topics     by name.
     * @param topicNames by id.
     * @param groups     with their queues.
     * @param expired    the first topics of groups in which retention has removed unread messages.
     * @param open       the first open transactions.
     * @param services   by name.
     * @param feeds      the first ones, of which the lost ones come first.
     * @param totals     of all topics and groups.
     */
    record Content(
        long asOfMs,
        Map<String, Topic> topics,
        Map<Integer, String> topicNames,
        List<Admin.Group> groups,
        List<ExpiredMessages> expired,
        List<TransactionInfo> open,
        Map<String, ServiceSample> services,
        List<FeedStatus> feeds,
        ClusterTable.Content totals)
    {
        static final Content NONE =
            new Content(0, Map.of(), Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), null);
        private static final int SHOWN_TRANSACTIONS = 5;
        private static final int SHOWN_EXPIRED = 5;
        private static final int SHOWN_FEEDS = 20;

        static Content read(final Admin admin, final Content previous, final SettledLags lags)
        {
            final long nowMs = System.currentTimeMillis();
            final double elapsedS = Math.max(1, nowMs - previous.asOfMs) / 1e3;
            final Map<String, Topic> topics = new HashMap<>();
            final Map<Integer, String> topicNames = new HashMap<>();
            final List<TopicInfo> listed = admin.listTopics();
            final Map<String, TopicSum> sums = TopicSum.of(admin, listed);
            for (final TopicInfo topic : listed)
            {
                final TopicSum sum = sums.get(topic.name());
                final Topic before = previous.topics.get(topic.name());
                final long added = null == before ? 0 : Math.max(0, sum.messages() - before.sum.messages());
                topics.put(topic.name(), new Topic(sum, added / elapsedS));
                topicNames.put(topic.topicId(), topic.name());
            }

            final List<Admin.Group> exact = admin.listGroups();
            final List<ExpiredMessages> expired = exact.stream()
                .flatMap((group) -> ExpiredMessages.of(group, topicNames).stream()).limit(SHOWN_EXPIRED).toList();
            final List<Admin.Group> groups = lags.settle(exact, nowMs);
            final List<TransactionInfo> open = admin.listTransactions("", SHOWN_TRANSACTIONS);
            final Map<String, ServiceSample> services = ServiceSample.readAll(admin, listed, groups, previous.services);

            final List<FeedStatus> feeds = !topics.containsKey(FeedStatus.TOPIC) ? List.of() :
                admin.listFeeds().stream().sorted(Comparator.comparing((feed) -> FeedState.LOST != feed.state()))
                .limit(SHOWN_FEEDS).toList();
            return new Content(nowMs, topics, topicNames, groups, expired, open, services, feeds,
                new ClusterTable.Content(
                admin.protocolVersion(), topics.size(),
                topics.values().stream().mapToLong((topic) -> topic.sum.messages()).sum(),
                Math.round(topics.values().stream().mapToDouble(Topic::perSecond).sum()),
                groups.stream().mapToLong((group) -> GroupSum.of(group).lag()).sum(),
                admin.isBrokerDrained() ? ClusterTable.DRAINED : ClusterTable.ACTIVE));
        }
    }
}
