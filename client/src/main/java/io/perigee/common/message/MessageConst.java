package io.perigee.common.message;

import java.util.Set;

/**
 * Names of the system's properties. Applications may read them, but not set them as
 * {@link Message#putUserProperty(String, String) user properties}; that also holds for the names whose meaning is not
 * supported yet.
 */
public class MessageConst
{
    /**
     * The prefix of the name of a consumer group's retry topic, which holds the messages that are redelivered to the
     * group.
     */
    public static final String RETRY_TOPIC_PREFIX = "%RETRY%";

    /** Keys of the message, separated by blanks. */
    public static final String PROPERTY_KEYS = "KEYS";
    /** Tag of the message. */
    public static final String PROPERTY_TAGS = "TAGS";
    /**
     * The property for RocketMQ's flag that makes a sender wait until the message is stored safely. Perigee stores the
     * flag, but ignores it.
     */
    public static final String PROPERTY_WAIT_STORE_MSG_OK = "WAIT";
    /** Marks a message that deletes the last value of its key, and so may have an empty body. */
    public static final String PROPERTY_DELETES_KEY = "DELETES_KEY";
    /** Delay level. */
    public static final String PROPERTY_DELAY_TIME_LEVEL = "DELAY";
    /** Topic that a retried message came from. */
    public static final String PROPERTY_RETRY_TOPIC = "RETRY_TOPIC";
    /** Topic that a delayed message is for. */
    public static final String PROPERTY_REAL_TOPIC = "REAL_TOPIC";
    /** Queue that a delayed message is for. */
    public static final String PROPERTY_REAL_QUEUE_ID = "REAL_QID";
    /** Marks the half message of a transaction, which consumers get only after the commit. */
    public static final String PROPERTY_TRANSACTION_PREPARED = "TRAN_MSG";
    /** Group of the producer of a transaction. */
    public static final String PROPERTY_PRODUCER_GROUP = "PGROUP";
    /** First offset of the queue when the message was read. */
    public static final String PROPERTY_MIN_OFFSET = "MIN_OFFSET";
    /** The offset at which the queue ended when the message was read. */
    public static final String PROPERTY_MAX_OFFSET = "MAX_OFFSET";
    /** The property for a buyer's id, whose name RocketMQ reserves as a system property. */
    public static final String PROPERTY_BUYER_ID = "BUYER_ID";
    /** The id that a retried message had when it was first sent. */
    public static final String PROPERTY_ORIGIN_MESSAGE_ID = "ORIGIN_MESSAGE_ID";
    /**
     * The name of RocketMQ's system property that flags a message as transferred. Perigee reserves the name, but does
     * not use the property.
     */
    public static final String PROPERTY_TRANSFER_FLAG = "TRANSFER_FLAG";
    /**
     * The name of RocketMQ's system property that flags a message as corrected. Perigee reserves the name, but does not
     * use the property.
     */
    public static final String PROPERTY_CORRECTION_FLAG = "CORRECTION_FLAG";
    /** A flag that RocketMQ keeps for an older messaging system. Perigee only reserves the name. */
    public static final String PROPERTY_MQ2_FLAG = "MQ2_FLAG";
    /** The number of times that consuming the message was tried. */
    public static final String PROPERTY_RECONSUME_TIME = "RECONSUME_TIME";
    /** Region of the broker. */
    public static final String PROPERTY_MSG_REGION = "MSG_REGION";
    /** Whether the message is traced. */
    public static final String PROPERTY_TRACE_SWITCH = "TRACE_ON";
    /** Message id that the client gave. */
    public static final String PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX = "UNIQ_KEY";
    /** Additional information about the unique id of the message. */
    public static final String PROPERTY_EXTEND_UNIQ_INFO = "EXTEND_UNIQ_INFO";
    /** RocketMQ's limit for the retries of a message. Perigee only reserves the name. */
    public static final String PROPERTY_MAX_RECONSUME_TIMES = "MAX_RECONSUME_TIMES";
    /** When the listener got the message, in ms since 1970. */
    public static final String PROPERTY_CONSUME_START_TIMESTAMP = "CONSUME_START_TIME";
    /** RocketMQ's queue offset of a transaction's uncommitted message. Perigee only reserves the name. */
    public static final String PROPERTY_TRANSACTION_PREPARED_QUEUE_OFFSET = "TRAN_PREPARED_QUEUE_OFFSET";
    /** Id of a transaction. */
    public static final String PROPERTY_TRANSACTION_ID = "__transactionId__";
    /** The property that holds how many times the broker has asked producers for the outcome of a transaction. */
    public static final String PROPERTY_TRANSACTION_CHECK_TIMES = "TRANSACTION_CHECK_TIMES";
    /** RocketMQ's id of the sender's instance. Perigee only reserves the name. */
    public static final String PROPERTY_INSTANCE_ID = "INSTANCE_ID";
    /** The id that links a reply to its request. */
    public static final String PROPERTY_CORRELATION_ID = "CORRELATION_ID";
    /** The address of the requester that the reply to a request goes to. */
    public static final String PROPERTY_MESSAGE_REPLY_TO_CLIENT = "REPLY_TO_CLIENT";
    /** How long a request waits for its answer, in ms. */
    public static final String PROPERTY_MESSAGE_TTL = "TTL";
    /** The time at which a reply reached a RocketMQ broker. Perigee only reserves the name. */
    public static final String PROPERTY_REPLY_MESSAGE_ARRIVE_TIME = "ARRIVE_TIME";
    /** When the reply to a request left the broker. */
    public static final String PROPERTY_PUSH_REPLY_TIME = "PUSH_REPLY_TIME";
    /** Name of the cluster. */
    public static final String PROPERTY_CLUSTER = "CLUSTER";
    /** The property that holds the kind of a message, such as {@code reply} for the reply to a request. */
    public static final String PROPERTY_MESSAGE_TYPE = "MSG_TYPE";
    /** The handle with which a message is acknowledged in RocketMQ's pop mode, where consumers share a queue. */
    public static final String PROPERTY_POP_CK = "POP_CK";
    /** The queue offset that belongs to the handle in {@link #PROPERTY_POP_CK}. */
    public static final String PROPERTY_POP_CK_OFFSET = "POP_CK_OFFSET";
    /** When the message was first delivered in RocketMQ's pop mode. */
    public static final String PROPERTY_FIRST_POP_TIME = "1ST_POP_TIME";
    /** The additional queues to which RocketMQ dispatches a message. Perigee does not use this property. */
    public static final String PROPERTY_INNER_MULTI_DISPATCH = "INNER_MULTI_DISPATCH";
    /** Offsets of the message in the queues of {@link #PROPERTY_INNER_MULTI_DISPATCH}. */
    public static final String PROPERTY_INNER_MULTI_QUEUE_OFFSET = "INNER_MULTI_QUEUE_OFFSET";
    /** Number of messages inside a batch. */
    public static final String PROPERTY_INNER_NUM = "INNER_NUM";
    /** First offset of the messages inside a batch. */
    public static final String PROPERTY_INNER_BASE = "INNER_BASE";
    /** RocketMQ's information about a duplicated message. Perigee only reserves the name. */
    public static final String DUP_INFO = "DUP_INFO";
    /**
     * The property that holds how many seconds the broker waits before it first asks a producer for the outcome of a
     * transaction.
     */
    public static final String PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    /**
     * The name of RocketMQ's property for the key by which a message's queue was chosen. Perigee's producer does not
     * set the property, or choose a queue by it.
     */
    public static final String PROPERTY_SHARDING_KEY = "__SHARDINGKEY";
    /** RocketMQ's tracing context of a message. Perigee does not use this property. */
    public static final String PROPERTY_TRACE_CONTEXT = "TRACE_CONTEXT";
    /** Delay in seconds. */
    public static final String PROPERTY_TIMER_DELAY_SEC = "TIMER_DELAY_SEC";
    /** Delay in milliseconds. */
    public static final String PROPERTY_TIMER_DELAY_MS = "TIMER_DELAY_MS";
    /** When to deliver, in ms since 1970. */
    public static final String PROPERTY_TIMER_DELIVER_MS = "TIMER_DELIVER_MS";
    /** The time at which RocketMQ put a delayed message into its timer store. */
    public static final String PROPERTY_TIMER_ENQUEUE_MS = "TIMER_ENQUEUE_MS";
    /** The time at which RocketMQ took a delayed message out of its timer store. */
    public static final String PROPERTY_TIMER_DEQUEUE_MS = "TIMER_DEQUEUE_MS";
    /** The number of times that RocketMQ has put a delayed message back into its timer store. */
    public static final String PROPERTY_TIMER_ROLL_TIMES = "TIMER_ROLL_TIMES";
    /** When a delayed message was due. */
    public static final String PROPERTY_TIMER_OUT_MS = "TIMER_OUT_MS";
    /** The unique key of a delayed message that RocketMQ is to delete. Perigee only reserves the name. */
    public static final String PROPERTY_TIMER_DEL_UNIQKEY = "TIMER_DEL_UNIQKEY";
    /** The delay level of a message in RocketMQ's timer store. Perigee only reserves the name. */
    public static final String PROPERTY_TIMER_DELAY_LEVEL = "TIMER_DELAY_LEVEL";
    /** Host of the sender. */
    public static final String PROPERTY_BORN_HOST = "__BORNHOST";
    /** When the message was sent, in ms since 1970. */
    public static final String PROPERTY_BORN_TIMESTAMP = "BORN_TIMESTAMP";

    /** Algorithm and original length of a compressed body. */
    public static final String PROPERTY_COMPRESSED = "__COMPRESSED";

    /** The separator between the keys of a message. */
    public static final String KEY_SEPARATOR = " ";

    /** The names that are refused as user properties. */
    public static final Set<String> STRING_HASH_SET = Set.of(
        PROPERTY_KEYS,
        PROPERTY_TAGS,
        PROPERTY_WAIT_STORE_MSG_OK,
        PROPERTY_DELAY_TIME_LEVEL,
        PROPERTY_RETRY_TOPIC,
        PROPERTY_REAL_TOPIC,
        PROPERTY_REAL_QUEUE_ID,
        PROPERTY_TRANSACTION_PREPARED,
        PROPERTY_PRODUCER_GROUP,
        PROPERTY_MIN_OFFSET,
        PROPERTY_MAX_OFFSET,
        PROPERTY_BUYER_ID,
        PROPERTY_ORIGIN_MESSAGE_ID,
        PROPERTY_TRANSFER_FLAG,
        PROPERTY_CORRECTION_FLAG,
        PROPERTY_MQ2_FLAG,
        PROPERTY_RECONSUME_TIME,
        PROPERTY_MSG_REGION,
        PROPERTY_TRACE_SWITCH,
        PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX,
        PROPERTY_EXTEND_UNIQ_INFO,
        PROPERTY_MAX_RECONSUME_TIMES,
        PROPERTY_CONSUME_START_TIMESTAMP,
        PROPERTY_TRANSACTION_PREPARED_QUEUE_OFFSET,
        PROPERTY_TRANSACTION_ID,
        PROPERTY_TRANSACTION_CHECK_TIMES,
        PROPERTY_INSTANCE_ID,
        PROPERTY_CORRELATION_ID,
        PROPERTY_MESSAGE_REPLY_TO_CLIENT,
        PROPERTY_MESSAGE_TTL,
        PROPERTY_REPLY_MESSAGE_ARRIVE_TIME,
        PROPERTY_PUSH_REPLY_TIME,
        PROPERTY_CLUSTER,
        PROPERTY_MESSAGE_TYPE,
        PROPERTY_POP_CK,
        PROPERTY_POP_CK_OFFSET,
        PROPERTY_FIRST_POP_TIME,
        PROPERTY_INNER_MULTI_QUEUE_OFFSET,
        DUP_INFO,
        PROPERTY_TIMER_DELAY_SEC,
        PROPERTY_TIMER_DELAY_MS,
        PROPERTY_TIMER_DELIVER_MS,
        PROPERTY_TIMER_ENQUEUE_MS,
        PROPERTY_TIMER_DEQUEUE_MS,
        PROPERTY_TIMER_ROLL_TIMES,
        PROPERTY_TIMER_OUT_MS,
        PROPERTY_TIMER_DEL_UNIQKEY,
        PROPERTY_TIMER_DELAY_LEVEL,
        PROPERTY_BORN_HOST,
        PROPERTY_BORN_TIMESTAMP,
        PROPERTY_COMPRESSED);

    /** Create an instance, which has no state: all members are static. */
    protected MessageConst()
    {
    }
}
