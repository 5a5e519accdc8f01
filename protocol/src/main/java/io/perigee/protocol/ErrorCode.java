package io.perigee.protocol;

/**
 * All errors of requests, sessions and starts, each with a hint. The number is the {@code status} in frames, is printed
 * as {@code PG-nnnn}, and never changes its meaning.
 */
public enum ErrorCode
{
    /** Success. */
    OK(0, "ok", ""),

    /** The JVM lacks the flag that off-heap buffers need. */
    MODULE_NOT_OPEN(1, "this JVM was started without --add-opens java.base/jdk.internal.misc",
        "Add that flag to the command line, or set JDK_JAVA_OPTIONS to it."),
    /** A setting has no valid value. */
    CONFIGURATION_INVALID(2, "a setting is not valid", "Correct the setting that the message names."),
    /** The command line is invalid. */
    COMMAND_INVALID(3, "the command line is not valid", "Correct what the message names."),
    /** A file cannot be read. */
    FILE_UNREADABLE(4, "the file cannot be read", "Name a file that exists and may be read."),
    /** An unexpected error. */
    INTERNAL(5, "an unexpected error occurred",
        "Please report it, with the stack that PERIGEE_JVM_OPTS=-Dperigee.stack.traces=true adds."),
    /** The received messages differ from the sent ones. */
    VERIFICATION_FAILED(6, "the received messages differ from the sent ones",
        "Please report it, with the data directory."),
    /** The broker has detected a bug in itself. */
    INVARIANT_BROKEN(7, "the broker detected a bug in itself, and has stopped",
        "Start it again: its log is checked then. Please report it, with logs/server.log of the data directory."),
    /** The scripts found no suitable Java or build tool. */
    MACHINE_UNFIT(8, "this machine does not meet the requirements of Perigee", "Install what the message names."),
    /** The measurement is not possible. */
    MEASUREMENT_FAILED(9, "the measurement failed", "Nothing was measured. The message names the reason."),
    /** A command could not write its standard output. */
    OUTPUT_FAILED(10, "the output cannot be written", "It is incomplete. Make room, or write it elsewhere."),
    /** A library is missing, or has a version that does not work. */
    LIBRARY_UNSUPPORTED(11, "a library is missing or has an unsupported version",
        "Correct the dependency that the message names."),
    /** A call has ended early because its thread was interrupted. */
    INTERRUPTED(12, "the calling thread was interrupted",
        "The request may still take effect. Clear the interrupt flag before the next call."),
    /** The timeout of a request is over. */
    NO_REPLY(13, "no reply has come in time",
        "Start a responder for the topic, or wait longer. The request may still be consumed."),
    /** A part of a client is used after {@code PerigeeClient.close}. */
    CLIENT_CLOSED(14, "the client is closed",
        "Stop using its publishers, subscribers and admins, or close the client after them."),
    /** An object that belongs to one thread is used by two. */
    CONCURRENT_USE(15, "two threads use one publisher or subscriber at the same time",
        "Open one for each thread, or pass the work to the thread that polls it."),
    /** Retention, damage or a loss has taken replies that a requester had not read. */
    REPLY_MISSED(16, "a further reply to the request may be lost",
        "Ask the responder for the state of the request. To prevent it, poll the requester regularly."),

    /** No NameServer answered. */
    NAMESERVER_UNREACHABLE(1001, "no NameServer answered",
        "Start a server, or correct the address of the NameServer. Its port must be open for UDP."),
    /** The broker of a route cannot be reached. */
    BROKER_UNREACHABLE(1002, "the broker did not answer",
        "Check that it runs, that its two ports are open for UDP, and that it answers from the same address. " +
        "If they are published at another address, set perigee.client.address.map."),
    /** A NameServer answered, but no broker is registered. */
    NO_BROKER(1003, "no broker is registered with the NameServer",
        "Start a broker of this version, or wait until it has registered. If only slaves run, promote one. " +
        "A Raft group needs a majority of its members, and a new one needs all."),
    /** The topic does not exist. */
    TOPIC_NOT_FOUND(1004, "the topic does not exist", "Create the topic first; sending to it does not create it."),
    /** The topic exists already, with another number of queues. */
    TOPIC_EXISTS(1005, "the topic exists with another number of queues", "Use it as it is, or choose another name."),
    /** The topic's name is not allowed. */
    TOPIC_NAME_INVALID(1006, "the topic name is not valid", "Use 1 to 127 letters, digits, '%', '|', '-' and '_'."),
    /** The topic has no such queue. */
    QUEUE_NOT_FOUND(1007, "the topic has no such queue", "Use a queue from 0 to the topic's queue count less one."),
    /** The number of queues is not allowed. */
    QUEUE_COUNT_INVALID(1008, "the number of queues is not valid",
        "Use at least 1, and no more than perigee.broker.max.queues.per.topic of the broker (by default 1024)."),
    /** The group has a member already. */
    GROUP_TAKEN(1009, "the consumer group has a member already", "Stop the other member, or use another group."),
    /** The group's name is not allowed. */
    GROUP_NAME_INVALID(1010, "the group name is not valid", "Use 1 to 120 letters, digits, '%', '|', '-' and '_'."),
    /** The session is not the member of the group that it claims to be. */
    NOT_A_MEMBER(1011, "the session is not a member of the group", "Join the group again."),
    /** The broker has reached its limit of topics, queues or groups. */
    LIMIT_REACHED(1012, "the broker has reached a limit",
        "Raise the limit that the message names, or remove something."),
    /** No message was found. */
    MESSAGE_NOT_FOUND(1013, "no such message is stored", "It may be removed already, or was never sent."),
    /** There is no such consumer group. */
    GROUP_NOT_FOUND(1014, "the consumer group does not exist",
        "Check its name. The first start of a consumer creates a group."),
    /** Another broker is registered under the same name, and answers. */
    BROKER_NAME_TAKEN(1015, "another broker is registered under this name and alive",
        "Give each broker a name of its own, or stop the other one."),
    /** Producers may not send to the topic. */
    TOPIC_NOT_WRITABLE(1016, "the topic accepts no messages", "Change its permission: topics alter."),
    /** Consumers may not read the topic. */
    TOPIC_NOT_READABLE(1017, "the topic may not be read", "Change its permission: topics alter."),
    /** The broker accepts no messages before its maintenance. */
    BROKER_DRAINED(1018, "the broker accepts no messages until it is resumed",
        "Send to another broker, or run 'perigee cluster resume NAME'."),
    /** An administrative change from another host without the operator's token. */
    NOT_AUTHORIZED(1019, "administrative changes from another host need the operator's token",
        "Run the command on the broker's host, or set perigee.client.admin.token to perigee.broker.admin.token."),
    /** The members of a group must share one subscription. */
    SUBSCRIPTION_DIFFERS(1020, "the other members of the group have another subscription",
        "Give all members the same topics, filters and strategy. This one starts when the others have left."),
    /** A member without steps would consume inputs of the others, and store no outputs for them. */
    GROUP_USES_STEPS(1024, "the other members of the group use steps, and this one does not",
        "Give it a step listener, a processor or another group. It stays out of this group until it is restarted."),
    /** A member with steps waits for the others to leave. */
    GROUP_WITHOUT_STEPS(1025, "this member uses steps, and the other members of the group do not",
        "Stop those members, or use another group. This one starts when they have left."),
    /** The queue belongs to another member of the group. */
    QUEUE_TAKEN(1021, "another member of the group owns the queue", "Wait until it has released the queue."),
    /** A group that has members cannot be deleted. */
    GROUP_IN_USE(1022, "the consumer group has members", "Stop them first."),
    /** A route may lack brokers. */
    ROUTE_INCOMPLETE(1023, "the NameServer does not have all brokers yet",
        "It has just started, or the topic is being created. Try again: brokers register within their " +
        "perigee.registration.beat.interval."),
    /** The client that is to be disconnected has no connection. */
    CLIENT_NOT_FOUND(1026, "no such client is connected", "Use a name or an id that 'perigee clients' lists."),
    /** A SQL filter has an error. */
    FILTER_INVALID(1040, "the SQL filter is not valid", "Correct it at the position that the message names."),
    /** A SQL filter is too long, too deep or too slow. */
    FILTER_TOO_COMPLEX(1041, "the SQL filter exceeds a limit",
        "Simplify it, or let producers set a property that is easier to test."),
    /** The broker has no room for another SQL filter. */
    TOO_MANY_FILTERS(1042, "the broker has reached its limit of SQL filters",
        "Close consumers that have filters, or raise perigee.broker.max.filters.length (by default 2 MiB)."),
    /** Logged by a consumer. */
    LISTENER_SLOW(1043, "a call of the listener has not returned",
        "Give its blocking calls a timeout, or move long work to another thread; setConsumeTimeout interrupts a " +
        "classic listener."),
    /** Logged by a consumer. */
    MESSAGE_UNDECODABLE(1044, "the consumer cannot decode a message",
        "Remove the cause, such as a missing library or a small heap, or skip the message with groups reset-offset."),
    /** A subscription asks for last values that its topic does not keep. */
    LAST_VALUES_NOT_KEPT(1045, "the topic keeps no last values",
        "Let it keep them: topics last-values NAME --max-keys N."),
    /** A message has a new key, and its topic keeps as many last values as it may. */
    TOO_MANY_KEYS(1046, "the key is new, and the topic has reached its limit of keys (max-keys)",
        "Delete a key, or raise the limit: topics last-values NAME --max-keys N."),
    /** The limits of a topic's last values are not allowed. */
    LAST_VALUE_LIMITS_INVALID(1047, "the limits of the last values are not valid",
        "Allow 1 to 10,000,000 keys, no fewer than the topic has, and 1 to 65,536 bytes. " +
        "A topic whose name starts with '%' cannot keep last values."),
    /** A pattern of a watch list is malformed. */
    PATTERN_INVALID(1050, "the key pattern is not valid",
        "Write a whole key such as fx.EURUSD, or a pattern such as fx.*.USD, fx.EUR* or fx.>, of at most 255 bytes."),
    /** A watch list is full, or the broker has no room for its patterns. */
    TOO_MANY_PATTERNS(1051, "the watch list would exceed a limit",
        "Watch fewer keys or tags, or use prefixes. If the broker is full, raise perigee.broker.max.watch.memory."),
    /** A broker of the cluster or of a topic is not registered with it. */
    BROKER_AWAY(1052, "the broker is away",
        "Start it. If it never returns, run 'perigee cluster remove NAME', which moves its keys to other queues. " +
        "If it runs with a new log, create the topic again."),

    /** Fewer read queues would hide messages or last values. */
    QUEUES_UNREAD(1053, "the queues to remove have unread messages or last values",
        "Lower --write-queues first, and let each group read the rest. To hide the messages, add --force."),
    /** A topic would have more write queues than read queues. */
    QUEUES_UNREADABLE(1054, "producers would send to queues that consumers do not read",
        "Give the topic at least as many read queues as write queues, or add --force."),
    /** Other write queues, or another broker, would give the keys of last values other queues. */
    KEYS_WOULD_MOVE(1055, "keys would move to other queues, and the old ones would keep outdated last values",
        "Publish the values to a new topic. Or add --force, and then publish all values again."),
    /** A gateway has dropped a one-way send that waited for its broker, or had no room to wait. */
    ONE_WAY_LOST(1060, "a one-way send is lost",
        "Start or resume the broker, or free its disk. If it never returns, run 'perigee cluster remove NAME'. " +
        "Use acknowledged sends for messages that must arrive."),

    /** The delay is longer than the limit. */
    DELAY_TOO_LONG(1030, "the message is delayed by more than 40 days",
        "Use a shorter delay. For an absolute time, also check the clock of the broker."),
    /** Delayed messages, retries and half messages have reached their limit in bytes. */
    TOO_MUCH_WAITING(1034, "the waiting messages of the broker or of this user have reached their limit in bytes",
        "Wait until some are due, or raise perigee.broker.max.waiting.length (by default a quarter of the smallest " +
        "disk of all replicas) or perigee.broker.max.user.waiting.length (half of that)."),
    /** No longer reported. Programs may name it. */
    DELAY_UNSUPPORTED(1031, "the broker does not support delayed messages",
        "Expect this code only in the logs of older versions."),
    /** A recall has come after the due time. */
    RECALL_TOO_LATE(1032, "the message is due already, and cannot be recalled", "Recall it earlier."),
    /** A recall names no delayed message. */
    RECALL_INVALID(1033, "the recall names no delayed message of this broker",
        "Use the handle, or the due time and position, that its send has returned."),
    /** The transaction is not open, and its outcome is not remembered. */
    TRANSACTION_NOT_FOUND(1035, "the broker has no such transaction",
        "It is not among the last 16384 that have ended, or its topic was deleted. 'transactions' lists open ones."),
    /** Only the producers of its own group may end a transaction. */
    TRANSACTION_OF_OTHER_GROUP(1036, "the transaction belongs to another producer group",
        "End it from a producer of that group, or with 'transactions commit' or 'transactions rollback'."),
    /** Another end came first. */
    TRANSACTION_ENDED(1037, "the transaction has ended already with another outcome",
        "Make the local transaction and its check give the same answer, or raise its immunity time."),
    /** The transaction has ended without an answer. */
    TRANSACTION_GIVEN_UP(1038, "the broker has given a transaction up after its last check",
        "Its message is in the topic TRANS_CHECK_MAX_TIME_TOPIC: send it again if the local transaction was made."),
    /** The broker has reached its limit of open transactions. */
    TOO_MANY_TRANSACTIONS(1039, "the producer group has reached its limit of open transactions",
        "Run 'perigee transactions commit --group GROUP' or its rollback, or raise " +
        "perigee.broker.max.transactions, perigee.broker.max.waiting.length or the heap (-Xmx in PERIGEE_JVM_OPTS)."),

    /** The message is longer than the limit. */
    MESSAGE_TOO_LARGE(2001, "the message is longer than a limit",
        "Send less, or raise perigee.broker.max.message.length (by default 4 MiB; keys and properties: " +
        "perigee.broker.max.attributes.length) and the limit of the clients."),
    /** A frame is invalid. */
    FRAME_INVALID(2002, "a frame was not valid", "Use a client of the broker's protocol."),
    /** Client and broker have different protocol versions. */
    VERSION_UNSUPPORTED(2003, "the protocol version is not supported", "Upgrade the older of the two programs."),
    /** The session does not exist, or not any more. */
    SESSION_UNKNOWN(2004, "the session is not known", "Connect again."),
    /** The session was silent for too long. */
    SESSION_EXPIRED(2005, "the session was silent for too long",
        "Poll more often, or raise perigee.client.session.timeout and perigee.broker.session.timeout."),
    /** Frames of the session are missing. */
    SEQUENCE_GAP(2006, "frames of the session are missing", "Connect again."),
    /** The broker has reached its limit of sessions. */
    TOO_MANY_SESSIONS(2007, "the broker has reached its limit of sessions",
        "Close clients, or raise perigee.broker.max.sessions (by default 2000)."),
    /** It is not known whether a message was stored. */
    OUTCOME_UNKNOWN(2008, "it is not known whether the message was stored",
        "Send it again if a duplicate is harmless."),
    /** The session reads too slowly. */
    SESSION_TOO_SLOW(2009, "the client did not read its answers for too long", "Connect again."),
    /** A large message was not finished. */
    MESSAGE_UNFINISHED(2010, "the parts of a large message stopped arriving, or came too slowly",
        "Poll the publisher until the message is answered, check its network, and send the message again."),
    /** The request is invalid in the state of its session. */
    REQUEST_INVALID(2011, "the request is not valid", "Correct the request."),
    /** The broker has reached its limit of searches. */
    SEARCH_BUSY(2012, "the broker has reached its limit of 16 open searches", "Search again in a moment."),
    /** The key index is not complete yet. */
    INDEX_NOT_READY(2013, "the broker is still rebuilding its key index", "Search again in a moment."),
    /** A later epoch of the producer has sent messages, or another instance of the feed has started. */
    PRODUCER_REPLACED(2014, "another instance of the producer has taken over", "Stop this one."),
    /** An administrator has ended the session. */
    DISCONNECTED(2015, "an administrator has disconnected the client",
        "It connects again by itself. The audit log of a secured broker names the administrator."),
    /** The properties of a half message are not valid. */
    TRANSACTION_INVALID(2025, "the producer group or the immunity time of a transaction is not valid",
        "Use up to 120 characters of a-z A-Z 0-9 % | - _, and a CHECK_IMMUNITY_TIME_IN_SECONDS from 0 to 259200."),
    /** The half message is being read from the disk. Clients repeat their request by themselves. */
    TRANSACTION_LOADING(2026, "the broker is reading the half message from its disk", "Ask again in a moment."),
    /** No longer reported. Programs may name it. */
    TRANSACTIONS_UNSUPPORTED(2027, "the broker does not support transactions",
        "Expect this code only in the logs of older versions."),
    /** A condition of a step does not hold. */
    CONDITION_FAILED(2040, "a queue does not end where the step expects it",
        "Nothing of the step is stored. Read the new messages of the queue, rewind, and send a new step."),
    /** A step may depend on an earlier one that has failed. */
    STEP_AFTER_REFUSAL(2041, "an earlier step has failed",
        "Nothing of this step is stored. Rewind, and continue from the first step that has failed."),
    /** No longer reported. Programs may name it. */
    STEPS_UNSUPPORTED(2042, "the broker does not support steps",
        "Expect this code only in the logs of older versions."),
    /** The inputs of a step do not start at the offset of the group. */
    INPUT_MOVED(2043, "the group is not at the offset at which the inputs of the step start",
        "Nothing of the step is stored. Continue at the committed offset."),
    /** A step expects another term. */
    TERM_CHANGED(2044, "the broker is in another term than the step expects",
        "Nothing of the step is stored. Check that its inputs are still in the log, rewind, and send it again."),
    /** A plain commit would skip inputs of steps. */
    COMMIT_BESIDE_STEPS(2045, "steps move the offset of this queue, so a commit may not",
        "Send a step without messages instead."),
    /** A processor's outputs and conditions for one input do not fit into a step. */
    OUTPUTS_TOO_LARGE(2050, "the outputs of one input do not fit into a step",
        "Send less per input, or raise perigee.client.max.message.length and perigee.broker.max.message.length."),
    /** The handler of a processor has thrown for an input. */
    HANDLER_FAILED(2051, "the handler has thrown an exception",
        "Correct the handler, or pass the input with Processor.skip or Processor.deadLetter."),
    /** A message without a key was sent to a topic that keeps last values. */
    KEY_MISSING(2035, "the topic keeps last values, and the message has no key", "Give the message a key."),
    /** A message is longer than the last values of its topic may be. */
    VALUE_TOO_LARGE(2036, "key, properties and body are longer than the topic's last values may be (max-length)",
        "Send less, or raise the limit: topics last-values NAME --max-length BYTES."),
    /** A delayed or transactional message was sent to a topic that keeps last values. */
    VALUE_DEFERRED(2037, "the topic keeps last values, and takes no delayed or transactional messages",
        "Send an ordinary message, or use another topic."),
    /** No longer reported. Programs may name it. */
    LAST_VALUES_UNSUPPORTED(2038, "the broker does not support last values",
        "Expect this code only in the logs of older versions."),
    /** A sender at one broker has a message whose key belongs to a queue at another one. */
    KEY_AT_OTHER_BROKER(2039, "the queue of the key is at another broker",
        "Send it there, or keep the topic at one broker. For a step, give inputs and outputs the same keys and " +
        "numbers of queues. If all senders choose the broker by their own rule, set perigee.client.key.broker=named."),
    /** An instance of a service has computed another output than the log has. */
    SERVICE_DIVERGED(2060, "this instance differs from the one that has published",
        "Give all instances the same build and inputs, and remove clocks and randomness from the service. " +
        "ServiceReplay in the test kit shows both outputs."),
    /** The code of a service has thrown. */
    SERVICE_FAILED(2061, "the code of the service has failed",
        "Correct it, and start the instance again. It continues without a gap or a duplicate."),
    /** A service cannot rebuild its state. */
    SNAPSHOT_MISSING(2062, "the service has no intact snapshot",
        "Let a running instance take one, restore a backup, or start the service under a new name."),
    /** A progress message has an unknown format, or does not continue the one before. */
    PROGRESS_INVALID(2063, "a progress message of the service cannot be used",
        "Upgrade this client to the version of the other instances, and let no other client write to its topics."),
    /** The target has no bookmark, or one for other topics. */
    RELAY_RESET_NEEDED(2070, "the relay cannot continue without skipping or repeating messages",
        "Choose where it continues: run its command once with --reset. See docs/reference/relay.md."),
    /** A session has timed out although the client was polled in time. Only the client uses this code. */
    CONNECTION_SILENT(2080, "the connection to the broker fell silent",
        "Check that the broker runs, and the network to it. An outage or a new NAT mapping ends a session, and the " +
        "client connects again."),
    SHARED_STREAM_SILENT(2081, "the shared stream of the broker does not reach this host",
        "No message is lost, because the broker sends this host a further stream. Check the firewall and the " +
        "network with perigee doctor."),

    /** The feed's name is not allowed. */
    FEED_NAME_INVALID(2090, "the feed name is not valid", "Use 1 to 120 letters, digits, '%', '|', '-' and '_'."),
    /** The broker has no feed of this name. */
    FEED_NOT_FOUND(2091, "the broker has no such feed",
        "Check its name with 'perigee feeds'. If it was deleted, or a restore has removed it, its next start has " +
        "the position 0."),
    /** The user who has started a feed first owns its name. */
    FEED_OF_OTHER_USER(2092, "the feed name belongs to another user",
        "Run the feed as that user, or choose another name. A new or deleted name starts at the position 0."),
    /** An open feed cannot be deleted. */
    FEED_IN_USE(2093, "the feed is open", "Stop it first, and wait until it is closed or lost."),
    /** The broker has reached its limit of feed names. */
    TOO_MANY_FEEDS(2094, "the broker has 4096 feed names, or this user has 3072",
        "Delete names that are no longer used with 'perigee feeds delete NAME'."),
    /** An instance has offered a position below its last one, or below 1. */
    FEED_POSITION_INVALID(2095, "the positions of a feed must start at 1 or more, and rise",
        "The message is not sent. If the source has started its numbers again, use a new name, such as one for " +
        "each day."),
    /** A restore, a promotion or a power loss has removed messages of a running instance. */
    FEED_POSITION_LOST(2096, "the broker no longer has all that it has confirmed to this feed",
        "Start the feed again. It continues after the last message that the broker has."),
    /** The client handles this code by itself. */
    FEED_HELD(2097, "the feed must resume before it sends again", "Resume the feed, and repeat its unanswered sends."),
    /** A client has sent to the topic of the feeds' statuses, or tried to change it. */
    FEED_TOPIC_RESERVED(2098, "only the broker writes or changes the topic %FEEDS%",
        "Use another topic. To remove a feed, run 'perigee feeds delete NAME'."),
    FEED_BROKER_NOT_NAMED(2099, "the topic is at several brokers, and a feed uses only one",
        "Name one with addFeed(name, topic, broker) or --broker, and always the same: each has its own position."),

    /** The offset is before the first message of the queue. */
    OFFSET_TOO_SMALL(2101, "the offset is before the first message", "Continue at the minimum offset."),
    /** The offset is past the end of the queue. */
    OFFSET_TOO_LARGE(2102, "the offset is past the end of the queue", "Continue at the maximum offset."),
    /** The long poll ended without a message. */
    LONG_POLL_EXPIRED(2103, "no message arrived during the long poll", "Pull again."),
    /** A crash or restore removed messages that were read. */
    OFFSET_MOVED(2104, "a crash or restore has removed messages that the client had fetched",
        "Continue at the next offset."),
    /** The client stopped the pull. */
    PULL_STOPPED(2105, "the pull was stopped", "Pull again."),
    /** The message at that offset is damaged. */
    CORRUPT(2106, "a stored message is damaged and cannot be served",
        "Restore the file that the broker names from a backup or a replica, or skip the message."),
    /** The offset belongs to another log. */
    LOG_CHANGED(2107, "the broker has another log than before",
        "Continue at the committed offset of the group in this log."),
    /** The group was moved to other offsets. */
    OFFSETS_RESET(2108, "the offsets of the consumer group were reset", "Continue at the committed offset."),
    /** The queues of a topic have changed, or it was created again. */
    TOPIC_CHANGED(2109, "the queues of the topic have changed", "Connect again."),
    /** Stops a subscriber in log order, as do the following codes. */
    BOOKMARK_EXPIRED(2110, "retention has removed the log at the bookmark",
        "Start from a newer bookmark, or without one. To prevent it, keep the log for longer."),
    /** A power loss, a promotion or a restore has shortened the log. */
    BOOKMARK_LOST(2111, "the log has lost records before the bookmark",
        "Discard the state that was built from them, and start from an older bookmark."),
    /** The broker's log does not continue that of the bookmark. */
    BOOKMARK_OF_OTHER_LOG(2112, "the bookmark belongs to another log",
        "Read at the broker that it came from. If that has new data, start without the bookmark."),
    /** No subscriber has returned these numbers. */
    BOOKMARK_INVALID(2113, "the bookmark is not valid",
        "Use it as a subscriber has returned it: four numbers, separated by colons."),
    /** The topics of a damaged record are not known, so it cannot be passed. */
    LOG_DAMAGED(2114, "a record of the log is damaged, and no replica has it",
        "Restore the named file from a backup, or start from a later bookmark or the latest message."),
    /** Its messages after the bookmark cannot be read. */
    TOPIC_DELETED(2115, "a topic was deleted, or is newer than the topics of the bookmark",
        "Start without the bookmark. To accept the topics as they are, replace its last number with 0."),
    /** Each broker has a log of its own. */
    BROKER_NOT_NAMED(2116, "there are several brokers, and a client without a broker's name reaches only one",
        "Open one for each broker, and name it with Subscription.broker, admin(name) or --broker."),
    /** The policy, or the permission of a topic, has given or taken the right. The next session reports a denial. */
    READ_RIGHT_CHANGED(2117, "the right to read the topic has changed", "Connect again."),
    /** Retention, a restore or a promotion has taken messages between the start and the end of a subscription. */
    PERIOD_INCOMPLETE(2118, "the broker may lack messages of the period",
        "Start later, or read the period from a backup or an archive. If retention was the cause, keep more log."),
    /** A reader does not skip a damaged message unless its program has asked for that. */
    WAITS_AT_DAMAGE(2120, "a queue waits at a damaged message",
        "Restore the named file from a backup. To give the message up, run 'perigee groups skip'."),
    /** The same for messages that retention has removed. */
    WAITS_AT_GAP(2121, "a queue waits, because retention has removed its next messages",
        "To give them up, run 'perigee groups skip'. To prevent it, keep the log for longer."),
    /** The same after a restore, a promotion, a power loss or the deletion of a topic. */
    WAITS_AFTER_LOSS(2122, "a queue waits, because the broker no longer has messages that were not read",
        "To give them up, run 'perigee groups skip'."),
    /** It holds up the readers of its queue, a search, a delayed message or a transaction. */
    RECORD_AWAITED(2123, "a damaged record waits for an intact copy",
        "Start the replica or restore the file that the broker's log names, or run 'perigee broker give-up NAME'."),
    /** A reader without an offset would start after the oldest messages of its queue. */
    START_NEEDS_MASTER(2124, "a queue waits for its master, because this slave lacks its oldest messages",
        "Start the master. To give those messages up, run 'perigee broker promote NAME --accept-loss'."),
    /** The broker keeps the transaction, and goes on checking it. */
    TRANSACTION_OVERDUE(2130, "a transaction stays open, because no producer has decided it",
        "Start a producer that can decide it, or run 'perigee transactions commit --group GROUP' or its rollback."),
    /** Retention keeps the log from the snapshot on. */
    SERVICE_HOLDS_LOG(2131, "retention waits, because the state of a service cannot be copied to the end of the log",
        "Remove the cause or start the service. 'perigee topics delete SERVICE%progress' gives its state up."),

    /** A server without credentials was given an address that other hosts can reach. */
    BIND_NOT_SECURED(2150, "a server without credentials must not listen beyond loopback",
        "Start it with --credentials and a file from 'access issue', or with --security off to admit every host."),
    /** A broker without credentials was given a data directory that has had access control. */
    DIRECTORY_SECURED(2151, "the data directory is secured, but the broker has no credentials",
        "Start it with --credentials and a file from 'access issue', or with --security off to admit every client."),

    /** Another process uses the data directory. */
    DATA_DIRECTORY_IN_USE(3001, "another process uses the data directory", "Stop it, or choose another directory."),
    /** The data directory cannot be written. */
    DATA_DIRECTORY_NOT_WRITABLE(3002, "the data directory cannot be written",
        "Correct its permissions, or choose another directory."),
    /** There is no room for more messages. */
    STORAGE_FULL(3003, "the disk has no room for more messages",
        "Free some space, or remove old messages with 'perigee broker trim NAME --keep SIZE'; " +
        "the broker then accepts messages again."),
    /** The disk failed. */
    STORAGE_FAILED(3004, "the storage failed; the broker has stopped", "Check the disk, then start the broker again."),
    /** The data directory is invalid. */
    JOURNAL_INVALID(3005, "this broker cannot use the data directory",
        "The message names the file and the fix."),
    /** Data that had reached the disk is damaged or missing. */
    JOURNAL_CORRUPT(3006, "messages that had reached the disk are damaged or missing",
        "Restore the data directory from a backup, or accept the loss that the message names."),
    /** The file system does not support the guarantees. */
    FILE_SYSTEM_UNSUPPORTED(3007, "the file system does not support the guarantees of the broker",
        "Choose a directory on ext4 or xfs."),
    /** The limit of open files is too low for a start. */
    TOO_FEW_OPEN_FILES(3008, "the process may not open enough files",
        "Raise ulimit -n (systemd: LimitNOFILE), and start the broker again."),
    /** The broker refuses the scratch messages of a client's warm-up. */
    NO_SPARE_SPACE(3009, "the broker has no space to spare for the messages of a warm-up",
        "They may take a hundredth of its disk or of its longest log, and nothing on a disk that is nearly full. " +
        "Give the broker more space, or wait until retention has removed earlier ones."),
    /** A slave is not promoted, because its log starts later than that of its master. */
    LOG_SHORT(3010, "the slave lacks old messages that its master has kept",
        "Start the master again, promote another slave with --id, or give those messages up with --accept-loss."),

    /** Shared memory is too small. */
    SHARED_MEMORY_TOO_SMALL(4001, "there is too little shared memory",
        "Free or enlarge its file system, usually /dev/shm, or name another one in perigee.driver.directory."),
    /** A port or directory is taken. */
    ADDRESS_IN_USE(4002, "the port is in use", "Stop what uses it, or choose another port."),
    /** The media driver has stopped. */
    DRIVER_LOST(4003, "the media driver has stopped",
        "Start the server again. If a logout has deleted its directory, run it as a system user: see 'doctor'."),
    /** The directory for shared memory is read-only, or closed to the user. */
    DRIVER_DIRECTORY_NOT_WRITABLE(4004, "the media driver cannot create its directory",
        "Make it writable, or name another one in perigee.driver.directory."),
    /** The network drops long datagrams. */
    PATH_MTU_SMALL(4005, "the network drops long datagrams, because its MTU is small",
        "Correct the MTU of the interface. A peer with an external media driver cannot join pieces: for it, lower " +
        "perigee.client.udp.mtu.length and perigee.transport.udp.mtu.length."),

    /** The broker is shutting down. */
    SHUTTING_DOWN(5001, "the broker is shutting down", "Connect again in a moment."),
    /** The session belonged to a term that is over. */
    TERM_ENDED(5002, "the broker has started another term", "Connect again in a moment."),

    /** The request needs the master. */
    NOT_MASTER(6001, "only a master can serve this request", "Start the master, or promote a slave."),
    /** The message is stored, and invisible until enough slaves have it. */
    SLAVE_NOT_AVAILABLE(6002, "the master has stored the message, but too few slaves have",
        "Do not send it again. Start a slave, or lower the required slaves; consumers get it then."),
    /** The message is not stored. */
    SLAVES_BEHIND(6003, "too many messages wait for slaves",
        "Start a slave, or lower the required slaves; then send again."),
    /** Another replica, or this one later, may have the message. */
    OFFSET_NOT_AVAILABLE(6004, "the replica cannot serve the offset now", "Pull again in a moment."),
    /** A slave and its master have different records. */
    LOG_DIVERGED(6005, "the log of the slave does not match that of its master",
        "Keep both directories, and check them with 'journal verify'. If the master is right, start a slave with " +
        "a new directory; else stop the master, start the slave, and promote it."),
    /** The master's log continues that of the slave under another id. */
    LOG_BRANCHED(6006, "the log of the master has a new identity", "The slave adopts it by itself."),
    /** A promotion would make two masters. */
    MASTER_ALIVE(6007, "the master can still be reached", "Stop it first."),
    /** A NameServer has a newer branch of the log. */
    MASTER_REPLACED(6008, "a slave of this master was promoted", "The broker becomes a slave by itself."),
    /** The broker has to be launched again. */
    ROLE_CHANGED(6009, "the role of the broker has changed", "Launch it again."),
    /** A member of a Raft group refuses another one. */
    MEMBERS_DISAGREE(6010, "the brokers disagree about their Raft group",
        "Give all members the same list, level and segment length, and each its own id and directory."),
    /** The leader's list lacks a broker. */
    NOT_IN_GROUP(6011, "the broker is no member of the Raft group", "Add it with 'cluster add-member', or stop it."),
    /** A change would stall the group. */
    MEMBER_BEHIND(6012, "a member is not in sync with its leader", "Start it, and wait for 'cluster health'."),
    /** A change is impossible. */
    MEMBER_CHANGE_INVALID(6013, "the members cannot be changed in this way", "'cluster' lists them."),
    /** A follower got a request for the leader. */
    NOT_LEADER(6014, "only the leader of the Raft group can serve this request",
        "Clients follow the leader by themselves. If there is none, start a majority of the members."),
    /** A replica has lost contact with its leader or master, so its readers may be missing new messages. */
    REPLICA_STALE(6015, "the replica is cut off from its leader or master, and may lack new messages",
        "Start a majority of the members or the master, or repair the network to them. Readers go on by themselves."),

    /** A credentials file cannot be used. */
    CREDENTIALS_INVALID(7001, "the credentials file cannot be used",
        "Correct what the message names, or create another file with 'access issue'."),
    /** A server refuses a connection without TLS. */
    CREDENTIALS_REQUIRED(7002, "the server accepts only clients with credentials",
        "Create a file with 'access issue', and name it with --credentials or perigee.client.credentials."),
    /** A certificate has another authority or cluster, or names another server. */
    CREDENTIALS_FOREIGN(7003, "the credentials belong to another cluster or authority",
        "Check the address, and use a file that 'access issue' has created with the authority of this cluster."),
    /** A certificate is not valid at this time. */
    CREDENTIALS_EXPIRED(7004, "the credentials have expired, or are not valid yet",
        "Replace the file with one from 'access issue', or correct the clock."),
    /** The policy lists the serial number of a certificate. */
    CREDENTIALS_REVOKED(7005, "the credentials are revoked", "Replace the file with one from 'access issue'."),
    /** The principal lacks a right. */
    ACCESS_DENIED(7006, "the policy does not allow this",
        "'access check' shows the rule that decides, and 'access apply' changes the policy."),
    /** The principal has used up a quota. */
    QUOTA_EXCEEDED(7007, "the user has reached a quota", "Use less, or raise the quota in the policy."),
    /** A client with credentials has reached a server without them. */
    SERVER_NOT_SECURED(7008, "the server does not support TLS",
        "Upgrade it and start it with --credentials, or connect without credentials."),
    /** A policy has an error. */
    POLICY_INVALID(7009, "the policy is not valid", "Correct what the message names."),
    /** No longer reported. Programs may name it. */
    POLICY_UNSUPPORTED(7010, "the broker does not support a policy",
        "Expect this code only in the logs of older versions.");

    private static final ErrorCode[] BY_STATUS = new ErrorCode[values()[values().length - 1].status + 1];

    static
    {
        for (final ErrorCode code : values())
        {
            BY_STATUS[code.status] = code;
        }
    }

    private final int status;
    private final String sentence;
    private final String hint;
    private final String label;

    ErrorCode(final int status, final String sentence, final String hint)
    {
        this.status = status;
        this.sentence = sentence;
        this.hint = hint;
        this.label = "PG-" + Integer.toString(10_000 + status).substring(1);
    }

    /**
     * The code of a status.
     *
     * @param status from a frame.
     * @return its code; {@link #FRAME_INVALID} if this version has no such code.
     */
    public static ErrorCode of(final int status)
    {
        final ErrorCode code = status >= 0 && status < BY_STATUS.length ? BY_STATUS[status] : null;
        return null == code ? FRAME_INVALID : code;
    }

    /**
     * The number in frames.
     *
     * @return 0 for {@link #OK}.
     */
    public int status()
    {
        return status;
    }

    /** The row of the table that decides whether a client waits or stops at this error. */
    public ErrorKind kind()
    {
        return ErrorKind.of(this);
    }

    /**
     * What happened, as the beginning of a sentence.
     *
     * @return a constant text.
     */
    public String sentence()
    {
        return sentence;
    }

    /**
     * What to do about it.
     *
     * @return one sentence, empty for {@link #OK}.
     */
    public String hint()
    {
        return hint;
    }

    /** The {@link #hint()} for an error of one broker, with that broker's name in its command. */
    public String hint(final String brokerName)
    {
        final boolean namesBroker = BROKER_AWAY == this || BROKER_DRAINED == this || STORAGE_FULL == this;
        return namesBroker && !brokerName.isEmpty() ? hint.replace("NAME", brokerName) : hint;
    }

    /** A message about this error, followed by the {@link #hint()}. */
    public String withHint(final String message)
    {
        return message + (message.endsWith(".") ? " " : ". ") + hint;
    }

    /**
     * The code as it is printed.
     *
     * @return {@code PG-} and four digits.
     */
    public String label()
    {
        return label;
    }
}
