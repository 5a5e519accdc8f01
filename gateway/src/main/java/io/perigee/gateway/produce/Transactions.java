package io.perigee.gateway.produce;

import io.perigee.client.PerigeeClient;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.TransactionSession;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Duty;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.Compression;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.message.StoredFormat;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Connection;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Caller;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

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
    private static final int MAX_LISTED = 4096;
    private static final long REVIEW_INTERVAL_MS = 5_000;
    /** Longer than the time until the first heartbeat of a producer. */
    private static final long LINGER_NS = SECONDS.toNanos(40);

    private final Map<String, Group> groupByName = new HashMap<>();
    /** For the rights of their ends; the oldest first. */
    private final Map<Long, Open> openById = new LinkedHashMap<>();
    private final Budget budget = new Budget(MAX_GROUPS);
    private final Loop loop;
    private final PerigeeClient client;
    private final ClientTable clients;
    private final Broker broker;
    private boolean isListing;

    Transactions(final Loop loop, final PerigeeClient client, final ClientTable clients, final Broker broker)
    {
        this.loop = loop;
        this.client = client;
        this.clients = clients;
        this.broker = broker;
        loop.every(REVIEW_INTERVAL_MS, this::review);
        loop.onClose(() -> groupByName.values().forEach((group) -> group.session.close()));
    }

    Send begin(final Request request, final IncomingMessage half)
    {
        final String group = half.transactionGroup();
        request.caller().require(Right.GROUPS, group);
        use(request.caller().owner(), group).lastSender =
            new Producer(request.connection(), request.caller(), Compression.of(request.command()));
        return new MessageSend(request, half)
        {
            @Override
            void describe(final Command response, final long id, final long position)
            {
                remember(id, group, topic);
                super.describe(response, id, position);
            }
        };
    }

    /**
     * Clients send this one-way. A check makes up for an end that is lost, or whose transaction is not remembered.
     */
    void onEnd(final Request request)
    {
        final Command command = request.command();
        final long id = command.longValue("tranStateTableOffset");
        final int decision = command.intValue("commitOrRollback");
        final Open open = openById.get(id);
        if (null == open || !open.group.equals(command.text("producerGroup")))
        {
            throw Refusals.of(ErrorCode.TRANSACTION_NOT_FOUND, "");
        }
        request.caller().require(Right.WRITE, open.topic);

        final TransactionSession session = use(request.caller().owner(), open.group).session;
        if (session.pendingEnds() >= MAX_PENDING_ENDS)
        {
            throw Refusals.of(ErrorCode.BROKER_UNREACHABLE, broker.name());
        }
        if (COMMIT == decision || ROLLBACK == decision)
        {
            openById.remove(id);
            session.end(id, COMMIT == decision);
        }
        else if (command.isTrue("fromTransactionCheck"))
        {
            session.leaveOpen(id);
        }
        request.reply(Command.success());
    }

    private void remember(final long id, final String group, final String topic)
    {
        openById.put(id, new Open(group, topic));
        if (openById.size() > MAX_REMEMBERED)
        {
            openById.remove(openById.keySet().iterator().next());
        }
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
        if (!isListing && !groupByName.keySet().containsAll(clients.producerGroups(broker)))
        {
            isListing = true;
            broker.admin((admin) -> admin.listTransactions("", MAX_LISTED), this::onListed);
        }
    }

    private void onListed(final List<TransactionInfo> open, final RuntimeException failure)
    {
        isListing = false;
        if (null == failure)
        {
            open.stream().map(TransactionInfo::group).distinct().filter((name) -> !groupByName.containsKey(name))
                .forEach(this::useForProducer);
        }
    }

    private void useForProducer(final String name)
    {
        clients.producers(broker, name).stream().map((member) -> member.caller().owner()).filter(budget::hasRoom)
            .findFirst().ifPresent((owner) -> use(owner, name));
    }

    private record Open(String group, String topic)
    {
    }

    private record Producer(Connection connection, Caller caller, Compression compression)
    {
    }

    private final class Group implements Duty, TransactionSession.Listener
    {
        private final Object owner;
        private final String name;
        private final TransactionSession session;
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
                remember(transaction.id(), name, transaction.topic());
                final Producer next =
                    producers.get(Math.floorMod(transaction.id() + transaction.checkCount(), producers.size()));
                next.connection.sendOneWay(check(transaction, message, next.compression));
            }
        }

        @Override
        public void onEnded(final long id, final boolean isCommit, final ErrorCode status)
        {
            // RocketMQ's protocol has no way to report it.
        }

        private Command check(
            final TransactionInfo transaction, final RecordView message, final Compression compression)
        {
            final String uniqueId = message.property(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
            final Map<String, String> added = Map.of(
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
