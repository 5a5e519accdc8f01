package io.perigee.protocol;

/**
 * The table that decides for each {@link ErrorCode} whether a client waits or stops. All clients use it, and
 * {@code docs/reference/errors.md} is generated from it.
 * <p>
 * A <i>running client</i> is one that is polled, or a started producer or consumer. A <i>wait</i> is a call that blocks
 * until a client is ready, such as {@code awaitConnected}.
 */
public enum ErrorKind
{
    /** The code reports an event or a result, after which the client continues from the state of the broker. */
    NOTICE,
    /** The broker has not executed the request, and can do so in a moment. */
    BUSY,
    /** The session or the leader has changed. The request may have been executed. */
    FAILOVER,
    /** The broker cannot serve the request until it has room, its replicas or another setting. */
    OUTAGE,
    /** A NameServer or a topic is missing, or others hold what the client needs. That is usual during a start. */
    ABSENT,
    /** An operator must renew credentials, raise a limit or change the setup. */
    BLOCKED,
    /** The policy lacks the user or a right. */
    DENIED,
    /** The same request would fail again: the program, its settings or the data must change. */
    FINAL;

    /** Whether the same request can succeed later, so that a running client reports the error and waits. */
    public boolean isTemporary()
    {
        return NOTICE != this && FINAL != this;
    }

    /** Whether a wait throws at once instead of at its timeout, because time alone rarely removes the cause. */
    public boolean endsWait()
    {
        return ABSENT == this || BLOCKED == this || DENIED == this || FINAL == this;
    }

    /** Whether a running client gives up the work that has caused the error. */
    public boolean stopsClient()
    {
        return FINAL == this;
    }

    /** The switch has no default, so a code without a row does not compile. */
    static ErrorKind of(final ErrorCode code)
    {
        return switch (code)
        {
            case OK, NO_REPLY, REPLY_MISSED, LISTENER_SLOW, PATH_MTU_SMALL, SLAVE_NOT_AVAILABLE, TRANSACTION_GIVEN_UP,
                SHARED_STREAM_SILENT,
                GROUP_NOT_FOUND, QUEUE_TAKEN, CONDITION_FAILED, STEP_AFTER_REFUSAL, INPUT_MOVED, TERM_CHANGED,
                COMMIT_BESIDE_STEPS, OFFSET_TOO_SMALL, OFFSET_TOO_LARGE, LONG_POLL_EXPIRED, OFFSET_MOVED, PULL_STOPPED,
                CORRUPT, LOG_CHANGED, OFFSETS_RESET, LOG_BRANCHED, MASTER_REPLACED, ROLE_CHANGED,
                TRANSACTION_OVERDUE, SERVICE_HOLDS_LOG, ONE_WAY_LOST,
                // This one also stands for the codes of newer versions, which must not stop a client.
                FRAME_INVALID -> NOTICE;

            case SEARCH_BUSY, INDEX_NOT_READY, TRANSACTION_LOADING, POLICY_UNSUPPORTED, FEED_HELD -> BUSY;

            case BROKER_UNREACHABLE, NOT_LEADER, TERM_ENDED, SHUTTING_DOWN, OUTCOME_UNKNOWN, NOT_A_MEMBER,
                SESSION_UNKNOWN, SESSION_EXPIRED, SESSION_TOO_SLOW, SEQUENCE_GAP, CONNECTION_SILENT, DISCONNECTED,
                MESSAGE_UNFINISHED, TOPIC_CHANGED, READ_RIGHT_CHANGED, DRIVER_LOST -> FAILOVER;

            case NO_BROKER, BROKER_AWAY, ROUTE_INCOMPLETE, NOT_MASTER, REPLICA_STALE, OFFSET_NOT_AVAILABLE,
                SLAVES_BEHIND, MEMBER_BEHIND, MASTER_ALIVE, STORAGE_FULL, STORAGE_FAILED, INVARIANT_BROKEN,
                BROKER_DRAINED,
                TOPIC_NOT_WRITABLE, TOPIC_NOT_READABLE, GROUP_IN_USE, TOO_MUCH_WAITING, TOO_MANY_TRANSACTIONS,
                TOO_MANY_KEYS, LAST_VALUES_NOT_KEPT, DELAY_UNSUPPORTED, TRANSACTIONS_UNSUPPORTED, STEPS_UNSUPPORTED,
                LAST_VALUES_UNSUPPORTED, WAITS_AT_DAMAGE, WAITS_AT_GAP, WAITS_AFTER_LOSS, RECORD_AWAITED,
                START_NEEDS_MASTER, FEED_IN_USE -> OUTAGE;

            case NAMESERVER_UNREACHABLE, TOPIC_NOT_FOUND, SUBSCRIPTION_DIFFERS, GROUP_WITHOUT_STEPS,
                SHARED_MEMORY_TOO_SMALL -> ABSENT;

            case CREDENTIALS_INVALID, CREDENTIALS_REQUIRED, CREDENTIALS_FOREIGN, CREDENTIALS_EXPIRED,
                CREDENTIALS_REVOKED, SERVER_NOT_SECURED, QUOTA_EXCEEDED, NOT_AUTHORIZED, TOO_MANY_SESSIONS,
                TOO_MANY_FILTERS, TOO_MANY_PATTERNS, LIMIT_REACHED, QUEUE_NOT_FOUND, GROUP_TAKEN,
                DRIVER_DIRECTORY_NOT_WRITABLE, TOO_MANY_FEEDS -> BLOCKED;

            case ACCESS_DENIED -> DENIED;

            // The program or its process.
            case MODULE_NOT_OPEN, CONFIGURATION_INVALID, COMMAND_INVALID, FILE_UNREADABLE, INTERNAL,
                VERIFICATION_FAILED, MACHINE_UNFIT, MEASUREMENT_FAILED, OUTPUT_FAILED, LIBRARY_UNSUPPORTED,
                VERSION_UNSUPPORTED, INTERRUPTED, CLIENT_CLOSED, CONCURRENT_USE, HANDLER_FAILED, SERVICE_FAILED,
                SERVICE_DIVERGED, PRODUCER_REPLACED, GROUP_USES_STEPS,
                // The request or the message.
                REQUEST_INVALID, TOPIC_EXISTS, TOPIC_NAME_INVALID, QUEUE_COUNT_INVALID, GROUP_NAME_INVALID,
                MESSAGE_NOT_FOUND, CLIENT_NOT_FOUND, FILTER_INVALID, FILTER_TOO_COMPLEX, PATTERN_INVALID,
                LAST_VALUE_LIMITS_INVALID, POLICY_INVALID, MEMBER_CHANGE_INVALID, MESSAGE_TOO_LARGE, OUTPUTS_TOO_LARGE,
                MESSAGE_UNDECODABLE, KEY_MISSING, VALUE_TOO_LARGE, VALUE_DEFERRED, KEY_AT_OTHER_BROKER, DELAY_TOO_LONG,
                RECALL_TOO_LATE, RECALL_INVALID, TRANSACTION_INVALID, TRANSACTION_NOT_FOUND, TRANSACTION_OF_OTHER_GROUP,
                TRANSACTION_ENDED, QUEUES_UNREAD, QUEUES_UNREADABLE, KEYS_WOULD_MOVE, NO_SPARE_SPACE,
                FEED_NAME_INVALID, FEED_NOT_FOUND, FEED_OF_OTHER_USER, FEED_POSITION_INVALID, FEED_POSITION_LOST,
                FEED_TOPIC_RESERVED, FEED_BROKER_NOT_NAMED,
                // A reader would have to skip or repeat messages.
                BOOKMARK_EXPIRED, BOOKMARK_LOST, BOOKMARK_OF_OTHER_LOG, BOOKMARK_INVALID, LOG_DAMAGED, TOPIC_DELETED,
                BROKER_NOT_NAMED, SNAPSHOT_MISSING, PROGRESS_INVALID, RELAY_RESET_NEEDED, PERIOD_INCOMPLETE,
                // The setup of a server.
                BIND_NOT_SECURED, DIRECTORY_SECURED,
                BROKER_NAME_TAKEN, DATA_DIRECTORY_IN_USE, DATA_DIRECTORY_NOT_WRITABLE, JOURNAL_INVALID, JOURNAL_CORRUPT,
                FILE_SYSTEM_UNSUPPORTED, TOO_FEW_OPEN_FILES, LOG_SHORT, ADDRESS_IN_USE, LOG_DIVERGED, MEMBERS_DISAGREE,
                NOT_IN_GROUP -> FINAL;
        };
    }
}
