package io.perigee.gateway.produce;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.LoopDuty;
import io.perigee.gateway.message.Compression;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.message.StoredFormat;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestUser;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupSession;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The transactions at one broker. The broker owns their state; the gateway relays ends and checks, with a session for
 * each producer group that has transactions. The id of a transaction travels as RocketMQ's queue offset.
 */
final class Transactions
{
    private static final int PREPARED = 4;
    private static final int COMMIT = 8;
    private static final int ROLLBACK = 12;
    private static final int MAX_GROUPS = 64;
    private static final int MAX_PENDING_ENDS = 65_536;
    private static final int MAX_REMEMBERED = 32_768;
    private static final int CHECKS_AT_ONCE = 16;
    private static final int MAX_LISTED = 256;
    private static final long LOOKUP_PAUSE_MS = 500;
    private static final long REVIEW_INTERVAL_MS = 5_000;
    /** A half message that ends elsewhere counts for its user this long. By default its checks are over by then. */
    private static final long CHARGED_MS = 600_000;
    /** Longer than the time until the first heartbeat of a producer. */
    private static final long LINGER_NS = SECONDS.toNanos(40);

    private final Map<String, Group> groupByName = new HashMap<>();
    /** Saves a query of the topic when the rights of an end are checked; the oldest first. */
    private final Map<Long, Open> openById = new LinkedHashMap<>();
    private final Budget budget = new Budget(MAX_GROUPS);
    private final Loop loop;
    private final PerigeeClient client;
    private final ClientTable clients;
    private final Broker broker;
    private final GroupSession queries;
    /** Ends that the broker has not answered. */
    private int endCount;
    private boolean isListing;

    Transactions(
        final Loop loop,
        final PerigeeClient client,
        final ClientTable clients,
        final Broker broker,
        final GroupSession queries)
    {
        this.queries = queries;
        this.loop = loop;
        this.client = client;
        this.clients = clients;
        this.broker = broker;
        loop.every(REVIEW_INTERVAL_MS, this::review);
        loop.beforeClose(() -> 0 == endCount);
        loop.onClose(() -> groupByName.values().forEach((group) -> group.session.close()));
    }

    Send begin(final Request request, final IncomingMessage half)
    {
        final String group = half.transactionGroup();
        request.caller().require(Right.GROUPS, group);
        use(request.caller().owner(), group).onSend(request);
        final Runnable refund = request.chargeWaitingBytes(Delay.AFTER, CHARGED_MS, half.lengthBytes());
        return new MessageSend(request, half)
        {
            @Override
            void describe(final Command response, final long id, final long position)
            {
                remember(id, topic).refund = refund;
                super.describe(response, id, position);
            }
        };
    }

    /**
     * Clients mostly send this one-way, and some never answer a check. So an end waits for its broker for any time.
     */
    void onEnd(final Request request)
    {
        final Command command = request.command();
        final long id = command.longValue("tranStateTableOffset");
        if (!isOutcome(command) && !command.isTrue("fromTransactionCheck"))
        {
            request.reply(Command.success());
        }
        else if (endCount >= MAX_PENDING_ENDS)
        {
            request.refuse(ErrorCode.BROKER_UNREACHABLE, MAX_PENDING_ENDS + " transactions wait for " + broker.name());
        }
        else if (openById.containsKey(id))
        {
            relay(request, id, openById.get(id).topic);
        }
        else
        {
            endCount++;
            lookUp(request, id);
        }
    }

    private void lookUp(final Request request, final long id)
    {
        queries.topicOfTransaction(id).whenComplete((topic, failure) ->
        {
            if (null != failure && FailoverCalls.isTemporary(Futures.code(failure)))
            {
                loop.after(LOOKUP_PAUSE_MS, () -> lookUp(request, id));
                return;
            }

            endCount--;
            if (null == failure)
            {
                request.attempt(() -> relay(request, id, topic));
            }
            else
            {
                request.fail(Futures.cause(failure));
            }
        });
    }

    /**
     * @param topic null if the transaction has ended, so that the broker only compares the outcomes.
     */
    private void relay(final Request request, final long id, final String topic)
    {
        final Command command = request.command();
        if (null != topic)
        {
            request.caller().require(Right.WRITE, topic);
        }

        // The broker would take an empty name for an operator.
        final Group group = use(request.caller().owner(), NameChecks.checkGroup(command.text("producerGroup")));
        if (isOutcome(command))
        {
            group.end(request, new End(id, COMMIT == command.intValue("commitOrRollback")));
        }
        else
        {
            group.session.leaveOpen(id);
            request.reply(Command.success());
        }
    }

    private static boolean isOutcome(final Command end)
    {
        final int decision = end.intValue("commitOrRollback");
        return COMMIT == decision || ROLLBACK == decision;
    }

    private Open remember(final long id, final String topic)
    {
        final Open open = openById.computeIfAbsent(id, (ignored) -> new Open(topic));
        if (openById.size() > MAX_REMEMBERED)
        {
            openById.remove(openById.keySet().iterator().next());
        }

        return open;
    }

    private Group use(final Object owner, final String name)
    {
        if (!groupByName.containsKey(name) && !budget.hasRoom(owner))
        {
            throw new Refusal(ResultCode.SYSTEM_BUSY, "This client has its share of the " + MAX_GROUPS +
                " producer groups with transactions at " + broker.name() + ": use fewer groups");
        }
        final Group group = groupByName.computeIfAbsent(name, (ignored) -> new Group(owner, name));
        group.lastUseNs = loop.nowNs();
        return group;
    }

    /**
     * Heartbeats do not show which producers take checks, so the broker's open transactions decide.
     */
    private void review()
    {
        groupByName.values().removeIf(Group::tryClose);
        final List<String> unserved =
            clients.producerGroups(broker).stream().filter((name) -> !groupByName.containsKey(name)).toList();
        if (!isListing && !unserved.isEmpty())
        {
            isListing = true;
            broker.admin((admin) -> withTransactions(admin, unserved), this::onListed);
        }
    }

    /**
     * Runs on a worker. One list is enough unless it is cut off.
     */
    private static List<String> withTransactions(final Admin admin, final List<String> groups)
    {
        final List<String> listed =
            admin.listTransactions("", MAX_LISTED).stream().map(TransactionInfo::group).toList();

        return groups.stream().filter((name) -> listed.contains(name) ||
            MAX_LISTED == listed.size() && !admin.listTransactions(name, 1).isEmpty()).toList();
    }

    private void onListed(final List<String> groups, final RuntimeException failure)
    {
        isListing = false;
        if (null == failure)
        {
            groups.forEach(this::useForProducer);
        }
    }

    private void useForProducer(final String name)
    {
        clients.producers(broker, name).stream().map((member) -> member.caller().owner()).filter(budget::hasRoom)
            .findFirst().ifPresent((owner) -> use(owner, name));
    }

    private static final class Open
    {
        private final String topic;
        /** Includes those without an answer, which the broker does not count. */
        private int relayedChecks;
        private Runnable refund = () -> {};

        private Open(final String topic)
        {
            this.topic = topic;
        }
    }

    private record End(long id, boolean isCommit)
    {
    }

    private record Producer(RemotingConnection connection, RequestUser caller, Compression compression)
    {
    }

    private final class Group implements LoopDuty, TransactionSession.Listener
    {
        private final Object owner;
        private final String name;
        private final TransactionSession session;
        private final Map<End, ArrayDeque<Request>> unanswered = new HashMap<>();
        private Producer lastSender;
        private long lastUseNs;

        private Group(final Object owner, final String name)
        {
            this.owner = owner;
            this.name = name;
            this.session = client.addTransactionSession(broker.name(), name, this);
            loop.add(this);
            budget.take(owner, 1);
        }

        @Override
        public int perform(final long nowNs)
        {
            return session.poll();
        }

        @Override
        public int roomForChecks()
        {
            return producers().isEmpty() ? 0 : CHECKS_AT_ONCE;
        }

        /**
         * Each check of a transaction goes to the next producer.
         */
        @Override
        public void onCheck(final TransactionInfo transaction, final RecordView message)
        {
            final List<Producer> producers =
                producers().stream().filter((it) -> it.caller.may(Right.WRITE, transaction.topic())).toList();
            if (!producers.isEmpty())
            {
                final long turn = transaction.id() + remember(transaction.id(), transaction.topic()).relayedChecks++;
                final Producer next = producers.get(Math.floorMod(turn, producers.size()));
                next.connection.sendOneWay(check(transaction, message, next.compression));
            }
        }

        @Override
        public void onEnded(final long id, final boolean isCommit, final ErrorCode status)
        {
            final End end = new End(id, isCommit);
            final Request request = unanswered.get(end).remove();
            if (unanswered.get(end).isEmpty())
            {
                unanswered.remove(end);
            }
            endCount--;
            // A refused end leaves the transaction open.
            final Open open = openById.remove(id);
            if (null != open && (ErrorCode.OK == status || ErrorCode.SLAVE_NOT_AVAILABLE == status))
            {
                open.refund.run();
            }

            // RocketMQ too reports success for an end that its slaves lack.
            if (ErrorCode.OK == status || ErrorCode.SLAVE_NOT_AVAILABLE == status)
            {
                request.reply(Command.success());
            }
            else
            {
                request.refuse(status, String.format("%016x of the producer group %s", id, name));
            }
        }

        private void end(final Request request, final End end)
        {
            endCount++;
            unanswered.computeIfAbsent(end, (ignored) -> new ArrayDeque<>(1)).add(request);
            session.end(end.id, end.isCommit);
        }

        private void onSend(final Request request)
        {
            lastSender = new Producer(request.connection(), request.caller(), Compression.of(request.command()));
        }

        private Command check(
            final TransactionInfo transaction, final RecordView message, final Compression compression)
        {
            final String uniqueId = message.property(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
            final Map<String, String> added = Map.of(
                MessageConst.PROPERTY_CLUSTER, broker.info().cluster(),
                MessageConst.PROPERTY_WAIT_STORE_MSG_OK, "false",
                MessageConst.PROPERTY_TRANSACTION_PREPARED, "true",
                MessageConst.PROPERTY_TRANSACTION_CHECK_TIMES, Integer.toString(transaction.checkCount()));
            return Command.request(RequestCode.CHECK_TRANSACTION_STATE)
                .with("topic", transaction.topic())
                .with("bname", broker.name())
                .with("tranStateTableOffset", transaction.id())
                .with("commitLogOffset", message.position())
                .with("offsetMsgId", broker.messageId(message.position()))
                .with("msgId", uniqueId)
                .with("transactionId", uniqueId)
                .body(StoredFormat.encode(message, transaction.topic(), broker.address(), compression,
                    StoredFormat.text(added), PREPARED, 0));
        }

        private List<Producer> producers()
        {
            final Collection<Member> members = clients.producers(broker, name);
            final Stream<Producer> known = members.isEmpty() ? Stream.ofNullable(lastSender) :
                members.stream().map((member) -> new Producer(
                    member.connection(), member.caller(), Compression.of(member.language(), member.version())));
            return known.filter((it) -> it.connection.isWritable() && it.caller.may(Right.GROUPS, name)).toList();
        }

        private boolean tryClose()
        {
            final boolean isUnused = loop.nowNs() - lastUseNs > LINGER_NS && 0 == session.pendingEnds() &&
                clients.producers(broker, name).isEmpty();
            if (isUnused)
            {
                budget.take(owner, -1);
                loop.remove(this);
                session.close();
            }
            return isUnused;
        }
    }
}
