package io.perigee.client.producer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Validators;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.producer.ClientInstance;
import io.perigee.client.internal.thread.ClientRuntime;
import io.perigee.client.internal.thread.SharedTransport;
import io.perigee.common.compression.CompressionType;
import io.perigee.transport.thread.PlacementSettings;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Settings of a producer, with RocketMQ's names and defaults. They count when the producer is started.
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
    private int backPressureForAsyncSendSize = 100 * 1024 * 1024;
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
     * Set the time after which a try ends whose message was not sent yet: it goes to another broker, if one is
     * connected, tries are left, and its queue was neither given nor selected. A message that was sent stays with its
     * broker, because it may be stored there.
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
     * Set the count of further tries of a send that waits.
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
     * Set the count of further tries of a send that does not wait.
     *
     * @param retryTimesWhenSendAsyncFailed 0 or more.
     */
    public void setRetryTimesWhenSendAsyncFailed(final int retryTimesWhenSendAsyncFailed)
    {
        this.retryTimesWhenSendAsyncFailed = retryTimesWhenSendAsyncFailed;
    }

    /**
     * The response codes that were added to the temporary refusals, which are always tried again.
     *
     * @return the live set.
     */
    public Set<Integer> getRetryResponseCodes()
    {
        return retryResponseCodes;
    }

    /**
     * Try a send to any queue again after a refusal with this code, too. A send whose outcome is unknown never is.
     *
     * @param responseCode of {@link io.perigee.remoting.protocol.ResponseCode}.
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
     * Set the number of sends that may be under way; further ones wait.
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
     * Set the length of all messages that may be under way; further ones wait.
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
     * Let the thread that polls the brokers run the callbacks of asynchronous sends, which saves a hand-over. That
     * thread takes a core until there was no answer for 20 ms. A callback may block, send or shut down: after 60 ms at
     * most, other threads poll and run the other callbacks. Has no effect with a callback executor. RocketMQ has no
     * such setting.
     *
     * @param callbackOnPollingThread false by default, unless {@code perigee.cores} places threads.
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
     * Set the length from which on bodies are compressed. By default none is, unlike in RocketMQ: only
     * {@code DefaultMQPushConsumer} and the methods of {@code MQAdmin} restore bodies, while a low-latency
     * {@code Subscriber} and {@code perigee sub} show them as they are stored. Batches are not compressed, and neither
     * are bodies that would not become shorter.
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
     * Set the effort to make compressed bodies shorter.
     *
     * @param compressLevel 1 to 9 for ZLIB, 1 to 22 for ZSTD; of no use for LZ4.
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
     * Set whether a broker is avoided for some time after it was slow, or its outcome unknown.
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
     * Set the latencies from which on a broker is avoided.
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
     * Set how long a broker is avoided after each {@link #setLatencyMax latency}.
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
     * Set whether a synchronous send to any queue is tried again, at another broker if there is one, after a status
     * other than {@link SendStatus#SEND_OK}. The first broker keeps its copy, so consumers may get the message twice.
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

    /** Name the client after the process, so that its producers share their connections, unless it has a name. */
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

    /** Producers for which these are equal share a {@link ClientInstance}. */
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
