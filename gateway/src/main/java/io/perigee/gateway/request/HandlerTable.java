package io.perigee.gateway.request;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingServer;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;

import java.nio.channels.ServerSocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The handler of each request code, and the rights that it needs. No handler runs before they are checked.
 */
public final class HandlerTable
{
    /** Requests whose offsets would do harm at another broker. Sends are repeated there with the first one's name. */
    private static final Set<Integer> WITH_OFFSETS = Set.of(RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE,
        RequestCode.UPDATE_CONSUMER_OFFSET, RequestCode.CONSUMER_SEND_MSG_BACK, RequestCode.END_TRANSACTION,
        RequestCode.QUERY_CONSUMER_OFFSET, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, RequestCode.GET_MAX_OFFSET,
        RequestCode.GET_MIN_OFFSET, RequestCode.POP_MESSAGE, RequestCode.ACK_MESSAGE,
        RequestCode.CHANGE_MESSAGE_INVISIBLETIME);
    /** Requests that need no broker, or wait for it. */
    private static final Set<Integer> DESPITE_ABSENCE = Set.of(RequestCode.HEART_BEAT, RequestCode.UNREGISTER_CLIENT,
        RequestCode.UNLOCK_BATCH_MQ, RequestCode.END_TRANSACTION, RequestCode.SEND_REPLY_MESSAGE,
        RequestCode.SEND_REPLY_MESSAGE_V2);
    private static final Set<Integer> SENDS =
        Set.of(RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE);

    private final Map<Integer, Entry> atNameServer = new HashMap<>();
    private final Map<Integer, Entry> atBroker = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Access access;
    private final RefusalLog refusalLog;
    private Need commonNeed = Need.USER;
    private BiConsumer<Request, Command> observer = (request, response) -> {};
    private Consumer<Request> startObserver = (request) -> {};
    private BrokerChoice brokerChoice = (broker, connection, command) -> broker;
    private Handler absentSends = (request) -> request.fail(request.broker().absence());
    private long requestCount;

    public HandlerTable(final Loop loop, final Cluster cluster, final Access access)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.access = access;
        refusalLog = new RefusalLog(loop);
    }

    public void requireOfAll(final Need need)
    {
        commonNeed = commonNeed.and(need);
    }

    /**
     * Report each request that has reached its handler with its response, also a one-way request.
     */
    public void observe(final BiConsumer<Request, Command> newObserver)
    {
        observer = observer.andThen(newObserver);
    }

    /**
     * Report each request before it reaches its handler.
     */
    public void observeStarts(final Consumer<Request> newObserver)
    {
        startObserver = startObserver.andThen(newObserver);
    }

    public void chooseBrokerBy(final BrokerChoice choice)
    {
        brokerChoice = choice;
    }

    /**
     * The handler must refuse the sends for an absent broker. They have no user, because its policy may be unknown.
     */
    public void onAbsentSend(final Handler handler)
    {
        absentSends = handler;
    }

    public void atNameServer(final int code, final Need need, final Handler handler)
    {
        add(atNameServer, code, new Entry(need, handler));
    }

    public void atBroker(final int code, final Need need, final Handler handler)
    {
        add(atBroker, code, new Entry(need, handler));
    }

    /**
     * Serve the requests that arrive at a port.
     *
     * @param broker of the port; null for the NameServer's.
     */
    public void serve(final RemotingServer server, final ServerSocketChannel socket, final Broker broker)
    {
        server.listen(socket, access::initChannel, (connection, command) ->
        {
            requestCount++;
            final Broker target =
                null == broker ? namedBroker(command) : brokerChoice.choose(broker, connection, command);
            final Request request = new Request(loop, connection, command, target, refusalLog);
            request.attempt(() -> dispatch(request));
            // A request that waits can outlive its connection, and with it the count of its memory.
            command.dropBody();
        });
    }

    public long requestCount()
    {
        return requestCount;
    }

    /**
     * By the kind of request.
     */
    public Map<String, Long> oneWayRefusals()
    {
        return refusalLog.oneWayCounts();
    }

    /**
     * A Java client without a route sends the end of a transaction to its NameServer. Flink's committer has no route,
     * and ignores a refusal.
     *
     * @return null for other requests, and for an unknown broker.
     */
    private Broker namedBroker(final Command command)
    {
        return RequestCode.END_TRANSACTION == command.code() ? cluster.broker(command.text("bname", "")) : null;
    }

    private void dispatch(final Request request)
    {
        final int code = request.command().code();
        final Entry entry = (null == request.broker() ? atNameServer : atBroker).get(code);
        if (null == entry)
        {
            throw new Refusal(ResultCode.REQUEST_CODE_NOT_SUPPORTED, "Perigee's gateway does not serve request " +
                code + " at the port of a " + (null == request.broker() ? "NameServer" : "broker"));
        }
        Broker withPolicy = request.broker();
        if (null != request.broker() && request.broker().isAbsent() && !DESPITE_ABSENCE.contains(code))
        {
            if (!SENDS.contains(code))
            {
                throw request.broker().absence();
            }
            if (request.awaitsResponse())
            {
                absentSends.handle(request);
                return;
            }
            // A one-way send moves to another broker or waits, and the policy of the absent one may be unknown.
            withPolicy = cluster.brokers().stream().filter((other) -> !other.isAbsent() && other.hasAnswered())
                .findFirst().orElse(withPolicy);
        }

        request.authenticate(access, withPolicy);
        commonNeed.check(request);
        entry.need.check(request);
        if (WITH_OFFSETS.contains(code))
        {
            checkBrokerName(request);
        }
        request.observe(observer);
        startObserver.accept(request);
        entry.handler.handle(request);
    }

    /**
     * A client keeps its route for 30 s, and a setting or another cluster may give the port to another broker.
     */
    private static void checkBrokerName(final Request request)
    {
        final String named = request.command().text("bname", "");
        if (!named.isEmpty() && !named.equals(request.broker().name()))
        {
            throw new Refusal(ResultCode.SERVICE_NOT_AVAILABLE, "This port now serves the broker " +
                request.broker().name() + ": the next route has the port of the named one");
        }
    }

    private static void add(final Map<Integer, Entry> entries, final int code, final Entry entry)
    {
        if (null != entries.putIfAbsent(code, entry))
        {
            throw new IllegalStateException("request " + code + " has two handlers");
        }
    }

    private record Entry(Need need, Handler handler)
    {
    }
}
