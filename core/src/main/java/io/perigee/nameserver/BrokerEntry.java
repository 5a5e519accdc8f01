package io.perigee.nameserver;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramPeer;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * One registered broker: where it is and which topics it serves. A new version keeps the registered topics, and the
 * broker sends only those that have changed.
 */
final class BrokerEntry
{
    private final String brokerName;
    private final int brokerId;
    private final Map<String, TopicRoute> topics = new HashMap<>();
    private final IdentityCheck identityCheck = new IdentityCheck();
    private InetSocketAddress sender;
    private DatagramPeer peer;
    private BrokerAddress address;
    private String cluster;
    private long incarnation;
    private long logId;
    private Lineage lineage = Lineage.NONE;
    private long term;
    private long leaderTerm = -1;
    private boolean hasAnswered;
    private boolean isChanged;
    private boolean isLoaded;
    private boolean hasAllTopics;
    private boolean hasSentPlacements;
    private long trackedVersion;
    private String lostTopic;
    private int beatIntervalMs;
    private long firstBeatNs;
    private long lastBeatNs;
    private long topicsVersion;

    BrokerEntry(final String brokerName, final int brokerId)
    {
        this.brokerName = brokerName;
        this.brokerId = brokerId;
    }

    String brokerName()
    {
        return brokerName;
    }

    /** The name for log files, without control characters: a datagram must not be able to forge log lines. */
    String printableName()
    {
        return printable(brokerName);
    }

    static String printable(final String name)
    {
        return name.replaceAll("\\p{C}", "?");
    }

    int brokerId()
    {
        return brokerId;
    }

    BrokerAddress address()
    {
        return address;
    }

    String cluster()
    {
        return cluster;
    }

    /** Address that the broker registers from and answers queries at. */
    InetSocketAddress sender()
    {
        return sender;
    }

    /** Null if its last registration has come without TLS. */
    DatagramPeer peer()
    {
        return peer;
    }

    void peer(final DatagramPeer newPeer)
    {
        peer = newPeer;
    }

    IdentityCheck identityCheck()
    {
        return identityCheck;
    }

    long term()
    {
        return term;
    }

    long incarnation()
    {
        return incarnation;
    }

    long logId()
    {
        return logId;
    }

    Lineage lineage()
    {
        return lineage;
    }

    void lineage(final Lineage newLineage)
    {
        lineage = newLineage;
    }

    /** The last term in which a member of a Raft group has led, or 0; -1 for other brokers. */
    long leaderTerm()
    {
        return leaderTerm;
    }

    void onLeaderTerm(final long registered)
    {
        isChanged |= registered > leaderTerm;
        leaderTerm = Math.max(leaderTerm, registered);
    }

    int topicCount()
    {
        return topics.size();
    }

    /** Whether the registered process has sent all the topics that it had at its first beat. */
    boolean isLoaded()
    {
        return isLoaded;
    }

    /** A page of topics was stored, and the broker has so many in all. */
    void onPage(final int brokerTopicCount)
    {
        isLoaded |= topics.size() >= brokerTopicCount;
        hasAllTopics = topics.size() == brokerTopicCount;
    }

    /** Whether the registered process has sent all the placements in its log. */
    boolean hasSentPlacements()
    {
        return hasSentPlacements;
    }

    void onAllPlacements()
    {
        hasSentPlacements = true;
    }

    /** Whether its topics, if it is a master, are exactly those of its broker. A former leader may lag. */
    boolean isAuthoritative()
    {
        return hasAnswered && hasAllTopics && hasSentPlacements && (leaderTerm < 0 || leaderTerm == term);
    }

    /** A topic that only a former log of this broker had, and that other brokers still have; null if there is none. */
    String lostTopic()
    {
        return lostTopic;
    }

    void lostTopic(final String topicName)
    {
        lostTopic = topicName;
    }

    /** The version of the {@link PlacementTracker} that has last seen this entry. */
    long trackedVersion()
    {
        return trackedVersion;
    }

    void trackedVersion(final long version)
    {
        trackedVersion = version;
    }

    long firstBeatNs()
    {
        return firstBeatNs;
    }

    int beatIntervalMs()
    {
        return beatIntervalMs;
    }

    void beatIntervalMs(final int intervalMs)
    {
        beatIntervalMs = intervalMs;
    }

    /** Whether a registration is the first one of its process. */
    boolean isFirstBeat(final long otherIncarnation)
    {
        return null == address || otherIncarnation != incarnation;
    }

    boolean isSilent(final long nowNs, final long timeoutNs)
    {
        return nowNs - lastBeatNs > timeoutNs;
    }

    /** Whether a registration comes from another process than the registered one. */
    boolean isRival(final long otherIncarnation)
    {
        return null != address && otherIncarnation != incarnation;
    }

    /** Whether a later registration of the same process arrived first. */
    boolean isStale(final long otherIncarnation, final long otherTerm)
    {
        return null != address && otherIncarnation == incarnation && otherTerm < term;
    }

    void onBeat(
        final InetSocketAddress newSender,
        final long newIncarnation,
        final long newLogId,
        final long newTerm,
        final String newCluster,
        final BrokerAddress newAddress,
        final long nowNs)
    {
        isChanged |= newIncarnation != incarnation || newTerm != term || !newCluster.equals(cluster) ||
            !newAddress.equals(address);
        if (isFirstBeat(newIncarnation))
        {
            isLoaded = false;
            hasAllTopics = false;
            hasSentPlacements = false;
            firstBeatNs = nowNs;
            topics.clear();
            topicsVersion = 0;
            leaderTerm = -1;
            hasAnswered = false;
            identityCheck.restart();
        }

        identityCheck.onBeat();
        sender = newSender;
        incarnation = newIncarnation;
        logId = newLogId;
        term = newTerm;
        cluster = newCluster;
        address = newAddress;
        lastBeatNs = nowNs;
    }

    /** Whether the registered process has answered a query at the address that it registered from. */
    boolean hasAnswered()
    {
        return hasAnswered;
    }

    void onIdentity(final long answeredIncarnation)
    {
        final boolean isSameProcess = answeredIncarnation == incarnation;
        if (isSameProcess && !hasAnswered)
        {
            hasAnswered = true;
            isChanged = true;
            identityCheck.restart();
        }
        else
        {
            identityCheck.onAnswer(isSameProcess);
        }
    }

    /**
     * Update the version of the topics.
     *
     * @return false if a newer version is registered, so that the datagram is outdated.
     */
    boolean onVersion(final long version)
    {
        final boolean isCurrent = version >= topicsVersion;
        topicsVersion = Math.max(version, topicsVersion);

        return isCurrent;
    }

    void topic(final String topicName, final TopicRoute route)
    {
        isChanged |= route.isDeleted() ?
            null != topics.remove(topicName) : !route.equals(topics.put(topicName, route));
    }

    /**
     * Whether the entry has changed since the last call.
     *
     * @return true once for any number of changes.
     */
    boolean takeChanged()
    {
        final boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
    }

    void forEachTopic(final BiConsumer<String, TopicRoute> action)
    {
        topics.forEach(action);
    }

    TopicRoute topic(final String topicName)
    {
        return topics.get(topicName);
    }
}
