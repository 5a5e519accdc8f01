package io.perigee.broker.checkpoint;

/**
 * Layout of the content of a metadata snapshot: rows one after the other, little-endian.
 * <pre>
 *   every row      length i32 (of the whole row), type i16, version i16, then by type:
 *   TOPIC          topicId i32, queueCount i32, name UTF-8
 *   SETTINGS       topicId i32, readQueueCount i32, writeQueueCount i32, permission i32
 *   DELETED        topicId i32, name UTF-8
 *   BROKER         permission i32
 *   QUEUES         topicId i32, first queueId i32, for each queue from there on: minOffset i64, nextOffset i64
 *   GROUP          groupId i32, name UTF-8
 *   DELETED_GROUP  groupId i32
 *   OFFSETS        groupId i32, for each queue: topicId i32, queueId i32, resetEpoch i32, queueOffset i64
 *   LEASE          topicId i32, queueId i32, groupId i32, timeoutMs i32, generation i64, memberId i64
 *                  or, for the start of a group: topicId i32, 0 i32, groupId i32, id i32, -1 - time i64, 0 i64
 *   PRODUCER       epoch i32, producerId i64, forgottenSequence i64, for each send: sequence i64, position i64,
 *                  queueOffset i64, length of the first record i32, length of all its records i32
 *   DELAYED        topicId i32, position i64, time i64, length of the record i32, position of its source i64
 *   MEMBERS        reserved i32, the body of the last record of that type
 *   VERSION        version of the records i32; the first row, and left out for version 1
 * </pre>
 * SETTINGS and BROKER are left out while they were never changed: then both queue counts are that of the topic, and
 * clients may read and write. Topics and groups, deleted ones too, stand in the order of their ids, from 1 on, each
 * before the rows that name it; producers in the order of their last sends, each with one row or more. A version that
 * has no starts takes one for a released lease of queue 0; so starts stand before the leases, which replace them there.
 */
final class SnapshotRows
{
    /** A topic. */
    static final int TOPIC = 1;
    /** Offsets of some of a topic's queues. */
    static final int QUEUES = 2;
    /** A consumer group. */
    static final int GROUP = 3;
    /** Where a group stands in some queues. */
    static final int OFFSETS = 5;
    /** Last sends of an idempotent producer. */
    static final int PRODUCER = 6;

    /** What was changed of a topic. */
    static final int SETTINGS = 8;
    /** A topic that was deleted. */
    static final int DELETED = 9;
    /** What the broker allows. */
    static final int BROKER = 10;

    /** Last lease that a group has had of a queue. */
    static final int LEASE = 11;

    /** Message that waits for its time. */
    static final int DELAYED = 12;

    /** Group that was deleted. */
    static final int DELETED_GROUP = 13;
    /** Members and terms of a Raft group. */
    static final int MEMBERS = 14;
    /** Offset of the body in that row. */
    static final int MEMBERS_OFFSET = 12;
    /** Version of the records. */
    static final int VERSION = 15;
    /** Length of that row, whose version stands in the place of an id. */
    static final int VERSION_LENGTH = 12;

    /** Offset of the type. */
    static final int TYPE_OFFSET = 4;
    /** Offset of the version of the row's layout, which is 0 for all types so far. */
    static final int VERSION_OFFSET = 6;
    /** Offset of the id of a topic or group, or of the epoch of a producer. */
    static final int ID_OFFSET = 8;
    /** Offset of the number of queues in a row of a topic. */
    static final int TOPIC_QUEUE_COUNT_OFFSET = 12;
    /** Offset of the name in a row of a topic. */
    static final int TOPIC_NAME_OFFSET = 16;
    /** Offset of the first queue id in a row of queues. */
    static final int QUEUES_FIRST_OFFSET = 12;
    /** Offset of the first queue in a row of queues. */
    static final int QUEUES_OFFSET = 16;
    /** Length of a queue in a row of queues. */
    static final int QUEUE_LENGTH = 16;
    /** Offset of the queue counts in the settings of a topic. */
    static final int SETTINGS_QUEUE_COUNTS_OFFSET = 12;
    /** Offset of the permission in the settings of a topic. */
    static final int SETTINGS_PERMISSION_OFFSET = 20;
    /** Length of the settings of a topic. */
    static final int SETTINGS_LENGTH = 24;
    /** Length of the broker's row, whose permission stands in the place of an id. */
    static final int BROKER_LENGTH = 12;
    /** Offset of the name in a row of a group or of a deleted topic. */
    static final int GROUP_NAME_OFFSET = 12;
    /** Length of the row of a deleted group. */
    static final int DELETED_GROUP_LENGTH = 12;
    /** Offset of the first offset in a row of offsets. */
    static final int OFFSETS_OFFSET = 12;
    /** Length of an offset in a row of offsets. */
    static final int OFFSET_LENGTH = 20;
    /** Offset of the queue id in the row of a lease. */
    static final int LEASE_QUEUE_OFFSET = 12;
    /** Offset of the group id in the row of a lease. */
    static final int LEASE_GROUP_OFFSET = 16;
    /** Offset of the timeout in the row of a lease. */
    static final int LEASE_TIMEOUT_OFFSET = 20;
    /** Offset of the generation in the row of a lease. */
    static final int LEASE_GENERATION_OFFSET = 24;
    /** Offset of the member id in the row of a lease. */
    static final int LEASE_MEMBER_OFFSET = 32;
    /** Length of the row of a lease. */
    static final int LEASE_LENGTH = 40;
    /** Offset of the position in the row of a delayed message. */
    static final int DELAYED_POSITION_OFFSET = 12;
    /** Offset of the time in the row of a delayed message. */
    static final int DELAYED_TIME_OFFSET = 20;
    /** Offset of the length of the record in the row of a delayed message. */
    static final int DELAYED_RECORD_LENGTH_OFFSET = 28;
    /** Offset of the source in the row of a delayed message. */
    static final int DELAYED_SOURCE_OFFSET = 32;
    /** Length of the row of a delayed message. */
    static final int DELAYED_LENGTH = 40;
    /** Offset of the id in a row of a producer. */
    static final int PRODUCER_ID_OFFSET = 12;
    /** Offset of the forgotten sequence in a row of a producer. */
    static final int FORGOTTEN_SEQUENCE_OFFSET = 20;
    /** Offset of the first send in a row of a producer. */
    static final int SENDS_OFFSET = 28;
    /** Length of a send in a row of a producer. */
    static final int SEND_LENGTH = 32;
    /** Sends that one row holds at most. */
    static final int MAX_SENDS = 128;
    /** Queues or offsets that one row holds at most. */
    static final int MAX_ENTRIES = 256;
    /** No row is longer than this. */
    static final int MAX_ROW_LENGTH = QUEUES_OFFSET + MAX_ENTRIES * OFFSET_LENGTH;

    private SnapshotRows()
    {
    }
}
