package io.perigee.gateway.access;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.PolicySession;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.protocol.access.UserRules;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Follows the security mode and the policy of a broker, and counts the quotas of its users. While the broker is away,
 * the last known ones apply.
 */
final class BrokerPolicy
{
    private static final long POLL_INTERVAL_MS = 250;
    /** Unused time that a user may catch up on, as at a broker. */
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Longer than a failover. Silence is counted in checks, so that a pause of the gateway does not count. */
    private static final int ABSENT_CHECKS = 40;
    /** The same for a broker that the NameServers report as away. */
    private static final int AWAY_CHECKS = 4;
    private static final Quotas DEFAULTS = new Quotas(Quotas.UNLIMITED, Quotas.UNLIMITED, 1_000_000);

    /** Completes after the first attempt to read the policy, whatever its outcome. */
    final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    private final Map<String, Long> usedUntilNs = new HashMap<>();
    private final Map<String, Set<RemotingConnection>> connections = new HashMap<>();
    private final Map<String, WaitingMessages> delayed = new HashMap<>();
    private final Map<String, WaitingMessages> recalls = new HashMap<>();
    private final Map<String, WaitingMessages> waitingBytes = new HashMap<>();
    private final Loop loop;
    private final Broker broker;
    private final String brokerName;
    private final PolicySession session;
    private final boolean hasUsers;
    private Policy policy = Policy.EMPTY;
    private volatile EncodedPolicy encoded = EncodedPolicy.EMPTY;
    private SecurityMode mode;
    private long digest;
    private long maxWaitingBytes = Long.MAX_VALUE;
    /** Since the last answer. Each is reported once, so that a timeout does not hide the refusal after it. */
    private final Set<ErrorCode> failures = new HashSet<>();
    private long silentChecks;

    /** @param hasUsers whether the gateway has secrets or credentials, without which it needs only the mode. */
    BrokerPolicy(final Loop loop, final ClientContext client, final Broker broker, final boolean hasUsers)
    {
        this.loop = loop;
        this.broker = broker;
        this.brokerName = broker.name();
        this.hasUsers = hasUsers;
        session = new PolicySession(client, brokerName);
        loop.add(session::poll);
        loop.onClose(session::close);
        loop.every(POLL_INTERVAL_MS, this::checkSilence);
        checkSilence();
        poll();
    }

    /** Null until the broker has answered. */
    SecurityMode mode()
    {
        return mode;
    }

    boolean isReachable()
    {
        return null != mode && failures.isEmpty() && !broker.isAbsent();
    }

    /** Any thread. */
    EncodedPolicy encoded()
    {
        return encoded;
    }

    Policy policy()
    {
        return policy;
    }

    /** Count the bytes of a send, unless the user's rate does not cover the earlier ones yet. */
    boolean tryCharge(final String user, final UserRules rules, final long bytes)
    {
        final long rate = quotas(rules).bytesPerSecond();
        if (Quotas.UNLIMITED == rate)
        {
            return true;
        }

        final long nowNs = loop.nowNs();
        final long debtNs = Math.max(usedUntilNs.getOrDefault(user, nowNs - BURST_NS) - nowNs, -BURST_NS);
        if (debtNs <= 0)
        {
            usedUntilNs.put(user, nowNs + debtNs + TimeUnit.SECONDS.toNanos(bytes) / rate);
        }

        return debtNs <= 0;
    }

    /** Count a connection until it closes. The quota is of sessions to send and as many to receive, so it doubles. */
    boolean tryAdmit(final String user, final UserRules rules, final RemotingConnection connection)
    {
        final Set<RemotingConnection> admitted = connections.computeIfAbsent(user, (key) -> new HashSet<>());
        final boolean isNew = admitted.add(connection);
        if ((admitted.size() - 1) / 2 >= quotas(rules).sessions())
        {
            admitted.remove(connection);
            return false;
        }
        if (isNew)
        {
            connection.onClose(() -> admitted.remove(connection));
        }
        return true;
    }

    /** Returns the action that takes the charge back; null beyond the quota. Recalls count apart, as at a broker. */
    Runnable tryChargeWaiting(final String user, final UserRules rules, final int delayKind, final long delay)
    {
        final WaitingMessages waiting =
            (Delay.RECALL == delayKind ? recalls : delayed).computeIfAbsent(user, (key) -> new WaitingMessages());
        final long nowMs = loop.epochMs();
        return waiting.count(nowMs) < quotas(rules).waiting() ? waiting.add(1, delayKind, delay, nowMs) : null;
    }

    /** The same for the length of the message's record. */
    Runnable tryChargeWaitingBytes(final String user, final int delayKind, final long delay, final long payloadLength)
    {
        final WaitingMessages waiting = waitingBytes.computeIfAbsent(user, (key) -> new WaitingMessages());
        final long length = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH + payloadLength;
        final long nowMs = loop.epochMs();

        return waiting.count(nowMs) + length <= maxWaitingBytes ? waiting.add(length, delayKind, delay, nowMs) : null;
    }

    private Quotas quotas(final UserRules rules)
    {
        return rules.quotas().or(policy.defaults()).or(DEFAULTS);
    }

    private void poll()
    {
        session.status().thenCompose(this::onStatus).whenComplete((done, failure) ->
        {
            loop.after(POLL_INTERVAL_MS, this::poll);
            if (null == failure)
            {
                failures.clear();
            }
            else if (failures.add(Futures.code(failure)))
            {
                loop.notice("cannot read the policy of " + brokerName + ": " + Futures.cause(failure).getMessage());
            }
            // A broker that refuses the gateway is not absent.
            if (null == failure || !FailoverCalls.isTemporary(Futures.code(failure)))
            {
                broker.onAnswer();
            }
            if (null == mode || !broker.hasAnswered())
            {
                silentChecks = FailoverCalls.isTemporary(Futures.code(failure)) ? ABSENT_CHECKS : 0;
            }
            updateAbsence();
            firstAttempt.complete(null);
        });
    }

    private void checkSilence()
    {
        silentChecks++;
        updateAbsence();
    }

    private void updateAbsence()
    {
        // The NameServers can report a return before the broker has answered.
        final boolean isAbsent = silentChecks >= ABSENT_CHECKS || broker.isAbsent() && !broker.hasAnswered() ||
            broker.info().isAway() && (null == mode || silentChecks >= AWAY_CHECKS);
        if (isAbsent != broker.isAbsent())
        {
            broker.isAbsent(isAbsent);
            loop.notice(isAbsent ? "refusing the requests for a broker: " + broker.absence().getMessage() :
                "broker " + brokerName + " answers again");
            firstAttempt.complete(null);
        }
    }

    private CompletableFuture<Void> onStatus(final PolicySession.Status status)
    {
        silentChecks = 0;
        broker.autoQueueCount(status.autoQueues());
        maxWaitingBytes = status.maxUserBytes();
        if (mode != status.mode())
        {
            mode = status.mode();
            warnOfMismatch();
        }
        updateAbsence();
        if (!hasUsers || SecurityMode.OFF == mode || digest == status.policyDigest())
        {
            return CompletableFuture.completedFuture(null);
        }

        return session.policy().thenAccept((read) ->
        {
            policy = read.decode();
            encoded = read;
            digest = EncodedPolicy.EMPTY == read ? 0 : policy.digest();
            usedUntilNs.clear();
        });
    }

    private void warnOfMismatch()
    {
        if (hasUsers && SecurityMode.REQUIRED != mode)
        {
            loop.notice("broker " + brokerName + " does not require credentials, so the gateway admits every client");
        }
        else if (!hasUsers && SecurityMode.REQUIRED == mode)
        {
            loop.notice("broker " + brokerName + " requires credentials, so the gateway refuses every client: " +
                "start it with --credentials and --secrets");
        }
    }
}
