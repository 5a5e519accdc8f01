package io.perigee.client.common;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientConfig;
import io.perigee.client.ClientContext;
import io.perigee.client.ClientCounters;
import io.perigee.client.MQAdmin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueryResult;
import io.perigee.client.StoredMessage;
import io.perigee.client.Validators;
import io.perigee.client.annotation.Internal;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.hook.MessageTrace;
import io.perigee.client.internal.classic.message.MessageExtReader;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.client.internal.shared.thread.SharedTransport;
import io.perigee.common.message.MessageDecoder;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageId;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.remoting.protocol.ResponseCode;
import io.perigee.settings.Setting;

import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The base class of the RocketMQ-style producers and consumers. It implements the methods of {@link MQAdmin}, and
 * creates a low-latency client from their settings. Not meant for applications.
 */
@Internal
public abstract class MQAdminMethods extends ClientConfig implements MQAdmin
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final int MAX_NAMESPACE_LENGTH = 100;
    private static final long MIN_ROUTE_INTERVAL_MS = 10;
    private static final long MAX_ROUTE_INTERVAL_MS = TimeUnit.DAYS.toMillis(1);

    private volatile CounterTable counters;

    /**
     * The counters of the client that this producer or consumer uses. RocketMQ has no such method.
     *
     * @throws IllegalStateException before the start.
     */
    public ClientCounters getCounters()
    {
        if (null == counters)
        {
            throw new IllegalStateException("there are no counters before start()");
        }
        return counters.watch();
    }

    @Override
    public void createTopic(
        final String key,
        final String newTopic,
        final int queueNum,
        final int topicSysFlag,
        final Map<String, String> attributes)
        throws MQClientException
    {
        Validators.checkTopic(newTopic);
        if (0 != topicSysFlag || null != attributes && !attributes.isEmpty())
        {
            throw new MQClientException(ResponseCode.INVALID_PARAMETER,
                "system flags and attributes of topics are not supported");
        }
        MQClientException failure = null;
        final List<String> failed = new ArrayList<>();
        for (final String broker : brokerNames(""))
        {
            try
            {
                ask(broker, (admin) -> admin.createTopic(newTopic, queueNum));
            }
            catch (final MQClientException ex)
            {
                if (hasCode(ex, ErrorCode.INTERRUPTED))
                {
                    throw ex;
                }
                failure = ex;
                failed.add(broker);
            }
        }
        if (null != failure)
        {
            throw new MQClientException("create topic " + newTopic + " failed at " + String.join(", ", failed) + ": " +
                failure.getErrorMessage(), failure).setResponseCode(failure.getResponseCode());
        }
    }

    @Override
    public long maxOffset(final MessageQueue mq) throws MQClientException
    {
        return ask(mq.getBrokerName(), (admin) -> admin.queueOffsets(mq.getTopic(), mq.getQueueId()).maxOffset());
    }

    @Override
    public long minOffset(final MessageQueue mq) throws MQClientException
    {
        return ask(mq.getBrokerName(), (admin) -> admin.queueOffsets(mq.getTopic(), mq.getQueueId()).minOffset());
    }

    @Override
    public long searchOffset(final MessageQueue mq, final long timestamp) throws MQClientException
    {
        return ask(mq.getBrokerName(),
            (admin) -> admin.searchOffset(mq.getTopic(), mq.getQueueId(), timestamp).queueOffset());
    }

    @Override
    public long earliestMsgStoreTime(final MessageQueue mq) throws MQClientException
    {
        return ask(mq.getBrokerName(), (admin) ->
            admin.searchOffset(mq.getTopic(), mq.getQueueId(), Long.MIN_VALUE).storeTimestampMs());
    }

    @Override
    public MessageExt viewMessage(final String offsetMsgId) throws MQClientException
    {
        return search("", 1, (admin) -> List.of(storedMessage(admin, offsetMsgId))).get(0);
    }

    @Override
    public QueryResult queryMessage(
        final String topic, final String key, final int maxNum, final long begin, final long end)
        throws MQClientException
    {
        final List<MessageExt> messages =
            search(topic, Integer.MAX_VALUE, (admin) -> admin.queryMessage(topic, key, maxNum, begin, end).messages())
            .stream().sorted(Comparator.comparingLong(MessageExt::getStoreTimestamp).reversed()).limit(maxNum).toList();
        if (messages.isEmpty())
        {
            throw new MQClientException(
                ResponseCode.NO_MESSAGE, "query message by key finished, but no message: " + topic + ", " + key);
        }
        return new QueryResult(messages.get(0).getStoreTimestamp(), messages);
    }

    @Override
    public MessageExt lastValue(final String topic, final String key) throws MQClientException
    {
        try
        {
            final StoredMessage value = client().lastValue(topic, key, Duration.ofMillis(getMqClientApiTimeout()));
            return null == value ? null : messages(List.of(value)).get(0);
        }
        catch (final PerigeeException ex)
        {
            throw failure(ex);
        }
    }

    @Override
    public MessageExt viewMessage(final String topic, final String msgId) throws MQClientException
    {
        final List<MessageExt> messages = search(topic, 1, (admin) -> messagesById(admin, topic, msgId));
        if (messages.isEmpty())
        {
            throw new MQClientException(
                ResponseCode.NO_MESSAGE, "query message by id finished, but no message: " + topic + ", " + msgId);
        }
        return messages.get(0);
    }

    /**
     * Get a message by its offset message id, which encodes where the message is stored.
     *
     * @param offsetMsgId log and position, in hexadecimal.
     * @throws PerigeeException if the id is not valid, there is no such message (any more), or no answer.
     */
    @Internal
    public static StoredMessage storedMessage(final Admin admin, final String offsetMsgId)
    {
        final MessageId id;
        try
        {
            id = MessageDecoder.decodeMessageId(offsetMsgId);
        }
        catch (final UnknownHostException | IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID, "'" + offsetMsgId + "' is no offset message id");
        }
        return admin.messageAt((InetSocketAddress)id.getAddress(), id.getOffset());
    }

    /**
     * Find messages by an id that is either an offset message id, which encodes a log position, or the unique id from a
     * producer. The id is first tried as an offset message id, and then as a unique id. The second search is made even
     * if access was denied in the first, because a unique id can happen to decode to a log position that the client may
     * not read.
     *
     * @param topic the topic of the messages; null for any topic, in which case the id is tried only as an offset
     *              message id.
     */
    @Internal
    public static List<StoredMessage> messagesById(final Admin admin, final String topic, final String id)
    {
        try
        {
            final StoredMessage stored = storedMessage(admin, id);
            if (null == topic || topic.equals(stored.topic()))
            {
                return List.of(stored);
            }
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.MESSAGE_NOT_FOUND != ex.code() && ErrorCode.REQUEST_INVALID != ex.code() &&
                (null == topic || ErrorCode.ACCESS_DENIED != ex.code()))
            {
                throw ex;
            }
        }
        return null == topic ? List.of() : admin.queryByUniqueId(topic, id).messages();
    }

    /**
     * Convert a Perigee exception into RocketMQ's exception type. The message includes the error code's text, hint and
     * label.
     */
    @Internal
    public static MQClientException failure(final PerigeeException ex)
    {
        final ErrorCode code = ex.code();
        final int responseCode = switch (code)
        {
            case NAMESERVER_UNREACHABLE, NO_BROKER, ROUTE_INCOMPLETE -> ClientErrorCode.NO_NAME_SERVER_EXCEPTION;
            case TOPIC_NOT_FOUND -> ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION;
            case BROKER_UNREACHABLE, BROKER_AWAY -> ClientErrorCode.CONNECT_BROKER_EXCEPTION;
            default -> ResponseCode.forError(code);
        };
        final String prefix = ErrorCode.TOPIC_NOT_FOUND == code ? "No route info of this topic: " : "";
        return new MQClientException(prefix + code.withHint(ex.getMessage()) + " (" + code.label() + " " +
            code.name() + ")", ex).setResponseCode(responseCode);
    }

    /**
     * The underlying low-latency client of this producer or consumer, which {@link #connect} has created.
     *
     * @throws MQClientException before the start and after the shutdown.
     */
    protected abstract PerigeeClient client() throws MQClientException;

    /**
     * Create the low-latency client for this producer or consumer. Nothing is sent yet.
     *
     * @param settings applies further settings to the client's context, besides the NameServers and the client id.
     * @throws MQClientException if a setting is not valid, the transport cannot be set up, or the JVM lacks a flag.
     */
    protected final PerigeeClient connect(final UnaryOperator<ClientContext> settings) throws MQClientException
    {
        final String nameServers = getNamesrvAddr();
        if (null == nameServers || nameServers.isBlank())
        {
            throw new MQClientException("No name server address, please set it: setNamesrvAddr(\"HOST:PORT\"), " +
                "-D" + NAMESRV_ADDR_PROPERTY + "=HOST:PORT or " + NAMESRV_ADDR_ENV, null)
                .setResponseCode(ClientErrorCode.NO_NAME_SERVER_EXCEPTION);
        }
        try
        {
            // The context must not refer to this object: producers of other applications may share the client.
            final Path credentials = getCredentials();
            final boolean isScratch = SystemTopics.WARM_UP_PREFIX.equals(getClientIP());
            final ClientContext context = settings.apply(new ClientContext().credentials(credentials)
                .transportLauncher(() -> SharedTransport.lease(credentials).isScratch(isScratch)));
            context.set(ClientContext.NAMESPACE, checkedNamespace().name()).set(ClientContext.LOGS_FAULTS, false);
            final int intervalMs = getPollNameServerInterval();
            if (intervalMs > 0 && intervalMs != new ClientConfig().getPollNameServerInterval())
            {
                context.set(ClientContext.ROUTE_INTERVAL, TimeUnit.MILLISECONDS.toNanos(
                    Math.max(MIN_ROUTE_INTERVAL_MS, Math.min(MAX_ROUTE_INTERVAL_MS, intervalMs))));
            }
            final PerigeeClient client =
                PerigeeClient.connect(context.nameServers(nameServers).clientId(buildMQClientId()));
            noteReplaced(ClientContext.CLIENT_ID, "setInstanceName");
            noteReplaced(ClientContext.CREDIT, "setPullThresholdSizeForQueue");
            noteReplaced(ClientContext.COMMIT_INTERVAL, "setPersistConsumerOffsetInterval");
            onConnected(client);
            return client;
        }
        catch (final PerigeeException ex)
        {
            throw failure(ex);
        }
    }

    /**
     * Check the configured namespace, and return it.
     *
     * @throws MQClientException if its name is not valid.
     */
    protected final Namespace checkedNamespace() throws MQClientException
    {
        final String name = getNamespace();
        if (null == name || name.isEmpty())
        {
            return Namespace.NONE;
        }
        if (!name.matches("[|a-zA-Z0-9_-]{1," + MAX_NAMESPACE_LENGTH + "}"))
        {
            throw failure(new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "the namespace is '" + name +
                "', but must have 1 to " + MAX_NAMESPACE_LENGTH + " letters, digits, '|', '-' and '_'"));
        }
        return new Namespace(name);
    }

    /**
     * Check the name of the trace topic, if there is a trace.
     *
     * @throws MQClientException if it is not valid.
     */
    protected final void checkTraceTopic() throws MQClientException
    {
        if (isEnableTrace())
        {
            Validators.checkTopic(checkedNamespace().qualify(MessageTrace.topicOf(this)));
        }
    }

    /** Notify the registered {@link ClientObserver}s of this process that this producer or consumer has started. */
    protected final void onConnected(final PerigeeClient client)
    {
        counters = client.context().monitor().counters();
        ClientObserver.ALL.forEach((observer) -> observer.onStarted(this, client.context(), this::isRunning));
    }

    /**
     * Names of the brokers that have a topic.
     *
     * @param topic empty for all brokers.
     */
    protected final List<String> brokerNames(final String topic) throws MQClientException
    {
        return brokers(topic).stream().map(BrokerInfo::name).distinct().toList();
    }

    /**
     * The queues of a topic that can be consumed, at all brokers.
     */
    protected final Set<MessageQueue> readableQueues(final String topic) throws MQClientException
    {
        Validators.checkTopic(topic);
        final Set<MessageQueue> queues = new LinkedHashSet<>();
        for (final BrokerInfo broker : brokers(topic))
        {
            for (int i = 0; i < broker.readQueueCount(); i++)
            {
                queues.add(new MessageQueue(topic, broker.name(), i));
            }
        }
        return queues;
    }

    /**
     * Run an admin request at a broker, and wait for the result.
     *
     * @param brokerName null or empty for any.
     */
    protected final <T> T ask(final String brokerName, final Function<Admin, T> question) throws MQClientException
    {
        final String name = null == brokerName ? "" : brokerName;
        final int timeoutMs = getMqClientApiTimeout();
        try
        {
            return client().adminAgent().ask(name, Duration.ofMillis(timeoutMs), question);
        }
        catch (final PerigeeException ex)
        {
            throw failure(ErrorCode.BROKER_UNREACHABLE != ex.code() ? ex : new PerigeeException(ex.code(),
                ex.getMessage() + "; asked " + (name.isEmpty() ? "any broker" : name) +
                " with an mqClientApiTimeout of " + timeoutMs + " ms", ex));
        }
    }

    /**
     * Check a setting.
     *
     * @throws MQClientException if it is out of range.
     */
    protected static void checkRange(final String name, final long value, final long min, final long max)
        throws MQClientException
    {
        if (value < min || value > max)
        {
            throw new MQClientException(name + " is " + value + " but must be " + min + " to " + max, null);
        }
    }

    private boolean isRunning()
    {
        try
        {
            return null != client();
        }
        catch (final MQClientException | IllegalStateException notRunning)
        {
            return false;
        }
    }

    /** List the brokers of a topic. Only the NameServers are queried, so no session with a broker is needed. */
    private List<BrokerInfo> brokers(final String topic) throws MQClientException
    {
        try (Admin admin = client().admin())
        {
            return admin.timeout(Duration.ofMillis(getMqClientApiTimeout())).brokers(topic);
        }
        catch (final PerigeeException ex)
        {
            throw failure(ex);
        }
    }

    /**
     * Ask the brokers of a topic in turn, until enough messages are found.
     *
     * @throws MQClientException if too few messages were found, and a broker is away or has failed. The exception says
     *                           that there is no such message only if that was the error of every failed request.
     */
    private List<MessageExt> search(
        final String topic, final int enough, final Function<Admin, List<StoredMessage>> question)
        throws MQClientException
    {
        final List<MessageExt> found = new ArrayList<>();
        MQClientException failure = null;
        for (final BrokerInfo broker : brokers(topic))
        {
            try
            {
                if (broker.isAway())
                {
                    throw failure(new PerigeeException(ErrorCode.BROKER_AWAY, broker.name()));
                }
                found.addAll(found.size() < enough ? messages(ask(broker.name(), question)) : List.of());
            }
            catch (final MQClientException ex)
            {
                if (hasCode(ex, ErrorCode.INTERRUPTED))
                {
                    throw ex;
                }
                failure = null == failure || isMiss(failure) ? ex : failure;
            }
        }
        if (null != failure && (found.isEmpty() || found.size() < enough && !isMiss(failure)))
        {
            throw failure;
        }

        return found;
    }

    /** Whether a broker has answered that it has nothing, so that the result of the others is whole. */
    private static boolean isMiss(final MQClientException failure)
    {
        return hasCode(failure, ErrorCode.MESSAGE_NOT_FOUND) || hasCode(failure, ErrorCode.TOPIC_NOT_FOUND);
    }

    private static boolean hasCode(final MQClientException failure, final ErrorCode code)
    {
        return failure.getCause() instanceof PerigeeException cause && code == cause.code();
    }

    private static List<MessageExt> messages(final List<StoredMessage> found)
    {
        final MessageExtReader reader = new MessageExtReader();
        return found.stream().<MessageExt>map(
            (stored) -> reader.read(stored.record(), stored.topic(), stored.broker())).toList();
    }

    /**
     * Log that a configured setting is ignored by this RocketMQ-style producer or consumer, and name the setter to use
     * instead. The setting applies only to Perigee's low-latency API. The log level is only INFO, because the setting
     * may be meant for a low-latency client in the same process.
     */
    private static void noteReplaced(final Setting<?> setting, final String setter)
    {
        if (setting.isConfigured())
        {
            LOGGER.log(System.Logger.Level.INFO,
                setting + " applies to the low-latency API only; the classic API has " + setter);
        }
    }
}
