package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.classic.message.HostAddress;
import io.perigee.client.internal.shared.SharedDefaults;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.settings.Setting;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Settings that producers and consumers share. Changes after the start have no effect.
 */
public class ClientConfig
{
    /** System property for {@link #setNamesrvAddr(String)}. */
    public static final String NAMESRV_ADDR_PROPERTY = SharedDefaults.NAMESRV_ADDR_PROPERTY;
    /** Environment variable for {@link #setNamesrvAddr(String)}, used when the property is not set. */
    public static final String NAMESRV_ADDR_ENV = SharedDefaults.NAMESRV_ADDR_ENV;
    /** System property for {@link #setInstanceName(String)}. */
    public static final String INSTANCE_NAME_PROPERTY = SharedDefaults.INSTANCE_NAME_PROPERTY;
    /** Instance name of a client that was not given one. */
    public static final String DEFAULT_INSTANCE_NAME = "DEFAULT";

    private String namesrvAddr = defaultNamesrvAddr();
    private String clientIP = HostAddress.text();
    private String instanceName = Objects.requireNonNullElse(SharedDefaults.instanceName(), DEFAULT_INSTANCE_NAME);
    private Path credentials;
    private String unitName;
    private String namespace;
    private String namespaceV2;
    private int clientCallbackExecutorThreads = Runtime.getRuntime().availableProcessors();
    private int persistConsumerOffsetInterval = 5_000;
    private int mqClientApiTimeout = 3_000;
    private boolean isVipChannelEnabled;
    private int pollNameServerInterval =
        (int)TimeUnit.NANOSECONDS.toMillis(configured(ClientContext.ROUTE_INTERVAL, 0L));
    private int heartbeatBrokerInterval = 30_000;
    private long pullTimeDelayMillsWhenException = 1_000;
    private boolean isUnitMode;
    private boolean isDecodeReadBody = true;
    private boolean isDecodeDecompressBody = true;
    private boolean isSendLatencyEnable;
    private boolean isStartDetectorEnable;
    private boolean isUseHeartbeatV2;
    private boolean isEnableStreamRequestType;
    private boolean isEnableTrace;
    private String traceTopic;
    private int traceMsgBatchNum = 10;

    /**
     * Create a configuration with the default settings.
     */
    public ClientConfig()
    {
    }

    /**
     * Build the id of the client from its address, instance name and unit name.
     */
    public String buildMQClientId()
    {
        final boolean isOwnAddress = HostAddress.text().equals(clientIP);
        final String id = (isOwnAddress ? ClientRuntime.current().hostName(clientIP) : clientIP) + "@" + instanceName;
        return null == unitName || unitName.isBlank() ? id : id + "@" + unitName;
    }

    /**
     * Give the client an instance name of its own, made of process id and time, unless it has been given one.
     */
    public void changeInstanceNameToPID()
    {
        if (DEFAULT_INSTANCE_NAME.equals(instanceName))
        {
            instanceName = ClientRuntime.current().processId() + "#" + ClientRuntime.current().nextInstanceId();
        }
    }

    /**
     * Copy all settings of another configuration into this one.
     *
     * @param other to copy from.
     */
    public void resetClientConfig(final ClientConfig other)
    {
        this.namesrvAddr = other.namesrvAddr;
        this.clientIP = other.clientIP;
        this.instanceName = other.instanceName;
        this.credentials = other.credentials;
        this.unitName = other.unitName;
        this.namespace = other.namespace;
        this.namespaceV2 = other.namespaceV2;
        this.clientCallbackExecutorThreads = other.clientCallbackExecutorThreads;
        this.persistConsumerOffsetInterval = other.persistConsumerOffsetInterval;
        this.mqClientApiTimeout = other.mqClientApiTimeout;
        this.isVipChannelEnabled = other.isVipChannelEnabled;
        this.pollNameServerInterval = other.pollNameServerInterval;
        this.heartbeatBrokerInterval = other.heartbeatBrokerInterval;
        this.pullTimeDelayMillsWhenException = other.pullTimeDelayMillsWhenException;
        this.isUnitMode = other.isUnitMode;
        this.isDecodeReadBody = other.isDecodeReadBody;
        this.isDecodeDecompressBody = other.isDecodeDecompressBody;
        this.isSendLatencyEnable = other.isSendLatencyEnable;
        this.isStartDetectorEnable = other.isStartDetectorEnable;
        this.isUseHeartbeatV2 = other.isUseHeartbeatV2;
        this.isEnableStreamRequestType = other.isEnableStreamRequestType;
        this.isEnableTrace = other.isEnableTrace;
        this.traceTopic = other.traceTopic;
        this.traceMsgBatchNum = other.traceMsgBatchNum;
    }

    /**
     * Create a copy of these settings.
     *
     * @return equal settings.
     */
    public ClientConfig cloneClientConfig()
    {
        final ClientConfig copy = new ClientConfig();
        copy.resetClientConfig(this);
        return copy;
    }

    public String getNamesrvAddr()
    {
        return namesrvAddr;
    }

    /**
     * Set the addresses of the NameServers.
     *
     * @param namesrvAddr HOST:PORT, several are separated by semicolons.
     */
    public void setNamesrvAddr(final String namesrvAddr)
    {
        this.namesrvAddr = namesrvAddr;
    }

    public Path getCredentials()
    {
        return credentials;
    }

    /**
     * Set the identity of this client, as {@link ClientContext#credentials(Path)} does.
     *
     * @param credentials the credentials file that the command {@code perigee access issue} has written; null to use
     *                    the file that the setting {@code perigee.client.credentials} names.
     */
    public void setCredentials(final Path credentials)
    {
        this.credentials = credentials;
    }

    public String getClientIP()
    {
        return clientIP;
    }

    /**
     * Set the address in the id of the client.
     *
     * @param clientIP an IP address.
     */
    public void setClientIP(final String clientIP)
    {
        this.clientIP = clientIP;
    }

    public String getInstanceName()
    {
        return instanceName;
    }

    /**
     * Set the instance name, which follows the address in the id of the client.
     */
    public void setInstanceName(final String instanceName)
    {
        this.instanceName = instanceName;
    }

    public String getUnitName()
    {
        return unitName;
    }

    /**
     * Set the unit name, which is the optional last part of the id of the client.
     *
     * @param unitName the name, null for none.
     */
    public void setUnitName(final String unitName)
    {
        this.unitName = unitName;
    }

    public String getNamespaceV2()
    {
        return namespaceV2;
    }

    /**
     * Keep the topics and groups of this client apart from those of other namespaces. Their names at the brokers are
     * {@code NAMESPACE%NAME}; the application uses and gets them without the namespace.
     *
     * @param namespaceV2 up to 100 letters, digits, '|', '-' and '_'; null or empty for none.
     */
    public void setNamespaceV2(final String namespaceV2)
    {
        this.namespaceV2 = namespaceV2;
    }

    /** The namespace that applies: that of {@link #setNamespace(String)}, or else {@link #getNamespaceV2()}. */
    public String getNamespace()
    {
        return null == namespace || namespace.isEmpty() ? getNamespaceV2() : namespace;
    }

    /**
     * Set the namespace that is prefixed to this client's topic and group names. This is RocketMQ's older variant of
     * {@link #setNamespaceV2(String)}; if both are set, this one takes precedence.
     */
    public void setNamespace(final String namespace)
    {
        this.namespace = namespace;
    }

    public int getClientCallbackExecutorThreads()
    {
        return clientCallbackExecutorThreads;
    }

    /**
     * Set the number of threads that run the callbacks of asynchronous sends.
     *
     * @param clientCallbackExecutorThreads 1 or more.
     */
    public void setClientCallbackExecutorThreads(final int clientCallbackExecutorThreads)
    {
        this.clientCallbackExecutorThreads = clientCallbackExecutorThreads;
    }

    public int getPersistConsumerOffsetInterval()
    {
        return persistConsumerOffsetInterval;
    }

    /**
     * Set the time between two stores of the consumer's offsets.
     *
     * @param persistConsumerOffsetInterval milliseconds.
     */
    public void setPersistConsumerOffsetInterval(final int persistConsumerOffsetInterval)
    {
        this.persistConsumerOffsetInterval = persistConsumerOffsetInterval;
    }

    public int getMqClientApiTimeout()
    {
        return mqClientApiTimeout;
    }

    /**
     * Set the timeout for the start of the client, and for each request to a broker.
     *
     * @param mqClientApiTimeout milliseconds.
     */
    public void setMqClientApiTimeout(final int mqClientApiTimeout)
    {
        this.mqClientApiTimeout = mqClientApiTimeout;
    }

    public boolean isVipChannelEnabled()
    {
        return isVipChannelEnabled;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setVipChannelEnabled(final boolean isEnabled)
    {
        isVipChannelEnabled = isEnabled;
    }

    public int getPollNameServerInterval()
    {
        return pollNameServerInterval;
    }

    /**
     * Set the time between two queries for the route of a topic.
     *
     * @param milliseconds 10 or more; by default that of the setting {@code perigee.client.route.interval}.
     */
    public void setPollNameServerInterval(final int milliseconds)
    {
        pollNameServerInterval = milliseconds;
    }

    public int getHeartbeatBrokerInterval()
    {
        return heartbeatBrokerInterval;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setHeartbeatBrokerInterval(final int milliseconds)
    {
        heartbeatBrokerInterval = milliseconds;
    }

    public long getPullTimeDelayMillsWhenException()
    {
        return pullTimeDelayMillsWhenException;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setPullTimeDelayMillsWhenException(final long milliseconds)
    {
        pullTimeDelayMillsWhenException = milliseconds;
    }

    public boolean isUnitMode()
    {
        return isUnitMode;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setUnitMode(final boolean isUnitMode)
    {
        this.isUnitMode = isUnitMode;
    }

    public boolean isDecodeReadBody()
    {
        return isDecodeReadBody;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setDecodeReadBody(final boolean isDecoded)
    {
        warnIfIgnored("setDecodeReadBody", !isDecoded);
        isDecodeReadBody = isDecoded;
    }

    public boolean isDecodeDecompressBody()
    {
        return isDecodeDecompressBody;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setDecodeDecompressBody(final boolean isDecompressed)
    {
        warnIfIgnored("setDecodeDecompressBody", !isDecompressed);
        isDecodeDecompressBody = isDecompressed;
    }

    public boolean isSendLatencyEnable()
    {
        return isSendLatencyEnable;
    }

    /** Set whether a producer avoids a broker for some time after a send to it was slow, or had an unknown outcome. */
    public void setSendLatencyEnable(final boolean isEnabled)
    {
        isSendLatencyEnable = isEnabled;
    }

    public boolean isStartDetectorEnable()
    {
        return isStartDetectorEnable;
    }

    /**
     * RocketMQ's switch for probing whether brokers are reachable. It has no effect here, because the client always
     * probes them: with keep-alives while it is connected, and with attempts to reconnect otherwise.
     */
    public void setStartDetectorEnable(final boolean isEnabled)
    {
        isStartDetectorEnable = isEnabled;
    }

    public boolean isUseHeartbeatV2()
    {
        return isUseHeartbeatV2;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setUseHeartbeatV2(final boolean isUsed)
    {
        isUseHeartbeatV2 = isUsed;
    }

    public boolean isEnableStreamRequestType()
    {
        return isEnableStreamRequestType;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setEnableStreamRequestType(final boolean isEnabled)
    {
        isEnableStreamRequestType = isEnabled;
    }

    public boolean isEnableTrace()
    {
        return isEnableTrace;
    }

    /** Set whether each send and each consumed message is recorded in the {@link #setTraceTopic trace topic}. */
    public void setEnableTrace(final boolean isEnabled)
    {
        isEnableTrace = isEnabled;
    }

    public String getTraceTopic()
    {
        return traceTopic;
    }

    /**
     * Set the topic of the message trace.
     *
     * @param traceTopic null or blank for {@code RMQ_SYS_TRACE_TOPIC}.
     */
    public void setTraceTopic(final String traceTopic)
    {
        this.traceTopic = traceTopic;
    }

    public int getTraceMsgBatchNum()
    {
        return traceMsgBatchNum;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setTraceMsgBatchNum(final int count)
    {
        traceMsgBatchNum = count;
    }

    @Override
    public String toString()
    {
        return "ClientConfig [namesrvAddr=" + namesrvAddr + ", clientIP=" + clientIP + ", instanceName=" +
            instanceName + ", unitName=" + unitName + ", clientCallbackExecutorThreads=" +
            clientCallbackExecutorThreads + ", persistConsumerOffsetInterval=" + persistConsumerOffsetInterval +
            ", mqClientApiTimeout=" + mqClientApiTimeout + "]";
    }

    /**
     * Set the namespace and the trace settings. Constructors call this instead of the setters, which a subclass may
     * override.
     */
    @Internal
    protected final void initialise(final String newNamespace, final boolean isTraced, final String newTraceTopic)
    {
        namespace = newNamespace;
        isEnableTrace = isTraced;
        traceTopic = newTraceTopic;
    }

    /** Log a warning that a setter has no effect, if the application has changed the value and so may rely on it. */
    @Internal
    protected static void warnIfIgnored(final String setter, final boolean isChanged)
    {
        if (isChanged)
        {
            System.getLogger("io.perigee.client").log(System.Logger.Level.WARNING,
                setter + " has no effect in Perigee; see docs/porting.md");
        }
    }

    /**
     * Get the value of a setting from its system property, or else its default, as the initial value of a field.
     *
     * @param ifInvalid the value to return if the system property cannot be parsed. The error is then reported when the
     *                  producer or consumer is started, not while it is constructed.
     */
    @Internal
    protected static <T> T configured(final Setting<T> setting, final T ifInvalid)
    {
        try
        {
            return setting.parse(System.getProperty(setting.name(), setting.defaultText()));
        }
        catch (final IllegalArgumentException ex)
        {
            return ifInvalid;
        }
    }

    private static String defaultNamesrvAddr()
    {
        final String shared = SharedDefaults.nameServers();
        return null == shared || shared.isBlank() ?
            System.getProperty(ClientContext.NAMESERVERS.name(), shared) : shared;
    }
}
