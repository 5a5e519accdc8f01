package io.perigee.client.producer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Validators;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.producer.ClientInstance;
import io.perigee.client.internal.classic.producer.MessageSender;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.SharedTransport;
import io.perigee.common.compression.CompressionType;
import io.perigee.platform.thread.PlacementSettings;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Settings of a producer, with RocketMQ's names and defaults. They are read when the producer is started.
 */
abstract class ProducerSettings extends MQAdminMethods
{
    private final Set<Integer> retryResponseCodes = new CopyOnWriteArraySet<>();
    private String producerGroup;
    private int sendMsgTimeout = 3000;
    private int sendMsgMaxTimeoutPerRequest = -1;
    private int retryTimesWhenSendFailed = 2;
    private int retryTimesWhenSendAsyncFailed = 2;
    private int maxMessageSize = configured(ClientContext.MAX_MESSAGE_LENGTH, 0);
    private int backPressureForAsyncSendNum = 10_000;
    private int backPressureForAsyncSendSize = MessageSender.DEFAULT_MAX_BYTES;
    private int compressMsgBodyOverHowmuch = Integer.MAX_VALUE;
    private int compressLevel = 5;
    private CompressionType compressType = CompressionType.ZLIB;
    private long[] latencyMax = {50, 100, 550, 1_800, 3_000, 5_000, 15_000};
    private long[] notAvailableDuration = {0, 0, 2_000, 5_000, 6_000, 10_000, 30_000};
    private boolean isSendMessageWithVIPChannel;
    private boolean isRetryAnotherBrokerWhenNotStoreOK;
    private boolean isEnableBackpressureForAsyncMode;
    private int defaultTopicQueueNums = 4;
    private boolean isAutoBatch;
    private boolean isCallbackOnPollingThread = PlacementSettings.isOn();

    ProducerSettings(final String producerGroup)
    {
        this.producerGroup = producerGroup;
    }

    public String getProducerGroup()
    {
        return producerGroup;
    }

    /**
     * Set the name of the producer's group, which has no meaning without transactions.
     */
    public void setProducerGroup(final String producerGroup)
    {
        this.producerGroup = producerGroup;
    }

    public int getSendMsgTimeout()
    {
        return sendMsgTimeout;
    }

    /**
     * Set the time that a send may take, all tries together.
     *
     * @param sendMsgTimeout milliseconds.
     */
    public void setSendMsgTimeout(final int sendMsgTimeout)
    {
        this.sendMsgTimeout = sendMsgTimeout;
    }

    public int getSendMsgMaxTimeoutPerRequest()
    {
        return sendMsgMaxTimeoutPerRequest;
    }

    /**
     * Set how long one send attempt may wait for its message to be transmitted. After that time the producer tries
     * another broker, provided that one is connected, attempts are left, and neither the caller nor a selector has
     * chosen the queue. A message that was transmitted is not moved to another broker, because the first one may have
     * stored it.
     *
     * @param sendMsgMaxTimeoutPerRequest milliseconds; -1, the default, for no limit but the timeout of the send.
     */
    public void setSendMsgMaxTimeoutPerRequest(final int sendMsgMaxTimeoutPerRequest)
    {
        this.sendMsgMaxTimeoutPerRequest = sendMsgMaxTimeoutPerRequest;
    }

    public int getRetryTimesWhenSendFailed()
    {
        return retryTimesWhenSendFailed;
    }

    /**
     * Set how often a failed synchronous send is retried.
     *
     * @param retryTimesWhenSendFailed 0 or more.
     */
    public void setRetryTimesWhenSendFailed(final int retryTimesWhenSendFailed)
    {
        this.retryTimesWhenSendFailed = retryTimesWhenSendFailed;
    }

    public int getRetryTimesWhenSendAsyncFailed()
    {
        return retryTimesWhenSendAsyncFailed;
    }

    /**
     * Set how often a failed asynchronous send is retried.
     *
     * @param retryTimesWhenSendAsyncFailed 0 or more.
     */
    public void setRetryTimesWhenSendAsyncFailed(final int retryTimesWhenSendAsyncFailed)
    {
        this.retryTimesWhenSendAsyncFailed = retryTimesWhenSendAsyncFailed;
    }

    /**
     * The additional response codes after which a send is retried. Temporary refusals are always retried.
     *
     * @return the producer's own set of codes, not a copy.
     */
    public Set<Integer> getRetryResponseCodes()
    {
        return retryResponseCodes;
    }

    /**
     * Add a response code after which a send is retried, if the producer chooses its queue. A send whose outcome is
     * unknown is never retried in this way.
     *
     * @param responseCode one of the constants of {@link io.perigee.remoting.protocol.ResponseCode}.
     */
    public void addRetryResponseCode(final int responseCode)
    {
        retryResponseCodes.add(responseCode);
    }

    public int getMaxMessageSize()
    {
        return maxMessageSize;
    }

    /**
     * Set the longest body of a message.
     *
     * @param maxMessageSize bytes.
     */
    public void setMaxMessageSize(final int maxMessageSize)
    {
        this.maxMessageSize = maxMessageSize;
    }

    public int getBackPressureForAsyncSendNum()
    {
        return backPressureForAsyncSendNum;
    }

    /**
     * Set how many sends may be in flight at once; further sends wait.
     *
     * @param backPressureForAsyncSendNum 1 to 1,000,000.
     */
    public void setBackPressureForAsyncSendNum(final int backPressureForAsyncSendNum)
    {
        this.backPressureForAsyncSendNum = backPressureForAsyncSendNum;
    }

    public int getBackPressureForAsyncSendSize()
    {
        return backPressureForAsyncSendSize;
    }

    /**
     * Set the total length of the messages that may be in flight; further sends wait. With the default of 100 MiB,
     * sends also wait when more is in flight than the brokers store in a third of the send timeout, and more than
     * 512 KiB. Any other value switches that off.
     *
     * @param backPressureForAsyncSendSize bytes.
     */
    public void setBackPressureForAsyncSendSize(final int backPressureForAsyncSendSize)
    {
        this.backPressureForAsyncSendSize = backPressureForAsyncSendSize;
    }

    public boolean isCallbackOnPollingThread()
    {
        return isCallbackOnPollingThread;
    }

    /**
     * Set whether the thread that polls the brokers also runs the callbacks of asynchronous sends, which saves a
     * hand-over between threads. That thread occupies a CPU core until no answer has arrived for 20 ms. A callback may
     * block, send or shut down: after at most 60 ms, other threads take over the polling and the other callbacks. The
     * setting has no effect with a callback executor. RocketMQ has no such setting.
     *
     * @param callbackOnPollingThread true to run callbacks in the polling thread. The default is false, unless the
     *                                system property {@code perigee.cores} pins threads to CPU cores.
     */
    public void setCallbackOnPollingThread(final boolean callbackOnPollingThread)
    {
        this.isCallbackOnPollingThread = callbackOnPollingThread;
    }

    public int getCompressMsgBodyOverHowmuch()
    {
        return compressMsgBodyOverHowmuch;
    }

    /**
     * Set the length at which bodies start to be compressed. By default no body is compressed, unlike in RocketMQ. All
     * consumers and subscribers decompress bodies by default. Batches are not
     * compressed, and neither are bodies that would not become shorter.
     *
     * @param compressMsgBodyOverHowmuch bytes.
     */
    public void setCompressMsgBodyOverHowmuch(final int compressMsgBodyOverHowmuch)
    {
        this.compressMsgBodyOverHowmuch = compressMsgBodyOverHowmuch;
    }

    public int getCompressLevel()
    {
        return compressLevel;
    }

    /**
     * Set the compression level. A higher level takes more time, and gives shorter bodies.
     *
     * @param compressLevel 1 to 9 for ZLIB, 1 to 22 for ZSTD; LZ4 ignores the level.
     */
    public void setCompressLevel(final int compressLevel)
    {
        this.compressLevel = compressLevel;
    }

    public CompressionType getCompressType()
    {
        return compressType;
    }

    /**
     * Set the algorithm for compressed bodies, ZLIB by default.
     */
    public void setCompressType(final CompressionType compressType)
    {
        this.compressType = Objects.requireNonNull(compressType, "the compression type is null");
    }

    public boolean isSendLatencyFaultEnable()
    {
        return isSendLatencyEnable();
    }

    /**
     * Set whether a broker is avoided for some time after a send to it was slow, or had an unknown outcome.
     */
    public void setSendLatencyFaultEnable(final boolean isEnabled)
    {
        setSendLatencyEnable(isEnabled);
    }

    public long[] getLatencyMax()
    {
        return latencyMax.clone();
    }

    /**
     * Set the thresholds of send latency at which the producer starts to avoid a broker.
     *
     * @param latencyMax milliseconds, in ascending order: one for each {@link #setNotAvailableDuration duration}.
     */
    public void setLatencyMax(final long[] latencyMax)
    {
        this.latencyMax = latencyMax.clone();
    }

    public long[] getNotAvailableDuration()
    {
        return notAvailableDuration.clone();
    }

    /**
     * Set how long the producer avoids a broker after a slow send, with one duration for each
     * {@linkplain #setLatencyMax latency threshold}.
     *
     * @param notAvailableDuration milliseconds.
     */
    public void setNotAvailableDuration(final long[] notAvailableDuration)
    {
        this.notAvailableDuration = notAvailableDuration.clone();
    }

    public boolean isSendMessageWithVIPChannel()
    {
        return isSendMessageWithVIPChannel;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setSendMessageWithVIPChannel(final boolean isEnabled)
    {
        isSendMessageWithVIPChannel = isEnabled;
    }

    public boolean isRetryAnotherBrokerWhenNotStoreOK()
    {
        return isRetryAnotherBrokerWhenNotStoreOK;
    }

    /**
     * Set whether a synchronous send is retried if its status is not {@link SendStatus#SEND_OK}. This applies only if
     * the producer chooses the queue, and the retry goes to another broker if there is one. The first broker keeps its
     * copy, so consumers may get the message twice.
     */
    public void setRetryAnotherBrokerWhenNotStoreOK(final boolean isRetried)
    {
        isRetryAnotherBrokerWhenNotStoreOK = isRetried;
    }

    public boolean isEnableBackpressureForAsyncMode()
    {
        return isEnableBackpressureForAsyncMode;
    }

    /** Has no effect, because the sends in flight are always bounded. */
    public void setEnableBackpressureForAsyncMode(final boolean isEnabled)
    {
        isEnableBackpressureForAsyncMode = isEnabled;
    }

    public int getDefaultTopicQueueNums()
    {
        return defaultTopicQueueNums;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setDefaultTopicQueueNums(final int count)
    {
        warnIfIgnored("setDefaultTopicQueueNums", count != defaultTopicQueueNums);
        defaultTopicQueueNums = count;
    }

    public boolean isAutoBatch()
    {
        return isAutoBatch;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setAutoBatch(final boolean isEnabled)
    {
        isAutoBatch = isEnabled;
    }

    /**
     * Use the process id as the instance name, unless a name was set, so that the producers of a process share their
     * connections.
     */
    @Override
    public void changeInstanceNameToPID()
    {
        if (DEFAULT_INSTANCE_NAME.equals(getInstanceName()))
        {
            setInstanceName(Long.toString(ClientRuntime.current().processId()));
        }
    }

    final PerigeeClient connect() throws MQClientException
    {
        return connect((context) -> context.maxMessageLengthBytes(Math.max(1024, maxMessageSize)));
    }

    /** The settings that must be equal for producers to share a {@link ClientInstance}. */
    final List<Object> sharedSettings()
    {
        return Arrays.asList(getNamesrvAddr(), SharedTransport.identityKey(getCredentials()),
            maxMessageSize, isSendLatencyEnable(), isCallbackOnPollingThread,
            Arrays.toString(latencyMax), Arrays.toString(notAvailableDuration), getPollNameServerInterval(),
            getNamespace());
    }

    final void checkSettings() throws MQClientException
    {
        Validators.checkGroup(producerGroup);
        checkTraceTopic();
        checkRange("sendMsgTimeout", sendMsgTimeout, 1, 86_400_000);
        checkRange("sendMsgMaxTimeoutPerRequest", sendMsgMaxTimeoutPerRequest, -1, 86_400_000);
        checkRange("backPressureForAsyncSendNum", backPressureForAsyncSendNum, 1, 1_000_000);
        checkRange("backPressureForAsyncSendSize", backPressureForAsyncSendSize, 1, Integer.MAX_VALUE);
        checkRange("maxMessageSize", maxMessageSize, 1, 64 * 1024 * 1024);
        checkRange("compressMsgBodyOverHowmuch", compressMsgBodyOverHowmuch, 0, Integer.MAX_VALUE);
        checkRange("compressLevel", compressLevel, 0, CompressionType.ZLIB == compressType ? 9 : 22);
        checkRange("the number of durations in notAvailableDuration",
            notAvailableDuration.length, latencyMax.length, latencyMax.length);
        checkRange("clientCallbackExecutorThreads", getClientCallbackExecutorThreads(), 1, 1024);
    }
}
