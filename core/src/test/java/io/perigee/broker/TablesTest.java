package io.perigee.broker;

import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupRecords;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicRecords;
import io.perigee.journal.JournalContext;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TablesTest
{
    private final Tables tables = newTables();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[1024]);
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();

    @Test
    void shouldFollowTheRecordsOfTheLog()
    {
        topic(1, "orders", 3);
        topic(2, "fills", 1);
        group(1, "risk");
        message(1, 2, 7);
        message(1, 2, 8);
        message(2, 0, 0);
        offsets(1, 1, 2, 8);

        assertEquals(2, tables.topics.count());
        assertEquals("orders", tables.topics.byId(1).name());
        assertEquals(3, tables.topics.byId(1).queueCount());
        assertEquals(0, tables.topics.byId(1).queue(0).nextAppendOffset);
        assertEquals(9, tables.topics.byId(1).queue(2).nextAppendOffset);
        assertEquals(1, tables.topics.byName("fills").queue(0).nextAppendOffset);
        assertEquals("risk", tables.groups.byId(1).name());
        assertEquals(1, offsets().size());
        assertEquals(8, offsets().get(0).currentOffset());
    }

    @Test
    void shouldNotLetAGroupGoBack()
    {
        topic(1, "orders", 2);
        group(1, "risk");
        offsets(1, 1, 1, 8);
        offsets(1, 1, 0, 3);
        offsets(1, 1, 1, 5);

        assertEquals(2, offsets().size());
        assertEquals(8, offsets().get(0).currentOffset());
        assertEquals(0, offsets().get(1).queueId());
        assertEquals(3, offsets().get(1).currentOffset());
    }

    @Test
    void shouldLetAResetWinOverOffsetsFromBefore()
    {
        topic(1, "orders", 2);
        group(1, "risk");
        offsets(1, 1, 1, 0, 8);
        offsets(1, 1, 1, 1, 3);
        offsets(1, 1, 1, 0, 9);

        assertEquals(3, offsets().get(0).currentOffset());
        assertEquals(1, offsets().get(0).resetEpoch());
    }

    @Test
    void shouldLimitQueuesByCountsAndPermissions()
    {
        topic(1, "orders", 4);
        message(1, 3, 7);
        alter(1, 4, 2, Permission.READ_WRITE);
        assertQueue(3, ErrorCode.OK, ErrorCode.OK);
        assertEquals(8, queue(3).nextAppendOffset);
        alter(1, 2, 2, Permission.READ_WRITE);
        assertQueue(3, ErrorCode.QUEUE_NOT_FOUND, ErrorCode.QUEUE_NOT_FOUND);
        assertQueue(1, ErrorCode.OK, ErrorCode.OK);
        alter(1, 6, 6, Permission.READ);
        assertQueue(5, ErrorCode.OK, ErrorCode.TOPIC_NOT_WRITABLE);
        assertEquals(8, queue(3).nextAppendOffset);
        alter(1, 6, 6, Permission.WRITE);
        assertQueue(0, ErrorCode.TOPIC_NOT_READABLE, ErrorCode.OK);
        assertEquals(6, tables.topics.queueCount());
    }

    @Test
    void shouldStartGroupsOfATopicAtTheFirstMessageOfNewQueues()
    {
        topic(1, "orders", 1);
        topic(2, "fills", 1);
        group(1, "risk");
        group(2, "audit");
        offsets(1, 1, 0, 8);
        offsets(2, 2, 0, 3);
        tables.groups.byId(2).committed(1, 0).moveTo(0, 5);
        alter(1, 1, 3, Permission.READ_WRITE);
        assertEquals(0, tables.groups.byId(1).offset(1, 1).currentOffset());
        offsets(1, 1, 2, 6);
        alter(1, 1, 1, Permission.READ_WRITE);
        alter(1, 3, 3, Permission.READ_WRITE);

        assertEquals(List.of(8L, 0L, 6L), offsets().stream().map(CommittedOffset::currentOffset).toList());
        assertNull(tables.groups.byId(2).offset(1, 1));
        assertEquals(5, tables.groups.offsetCount());
    }

    @Test
    void shouldApplyThePermissionOfTheBrokerToAllTopics()
    {
        topic(1, "orders", 1);
        TopicRecords.putBrokerAlter(record, RecordLayout.HEADER_LENGTH, Permission.READ);
        record(RecordType.BROKER_ALTER, 0, Integer.BYTES);
        topic(2, "fills", 1);

        assertQueue(0, ErrorCode.OK, ErrorCode.BROKER_DRAINED);
        assertEquals(ErrorCode.BROKER_DRAINED, tables.topics.byId(2).queue(0).writeStatus());
    }

    @Test
    void shouldTakeRepliesRetriesAndDeadLettersWhileDrained()
    {
        TopicRecords.putBrokerAlter(record, RecordLayout.HEADER_LENGTH, Permission.READ);
        record(RecordType.BROKER_ALTER, 0, Integer.BYTES);
        for (final String name : List.of("%REPLY%", "%RETRY%g", "%DLQ%g"))
        {
            topic(tables.topics.lastId() + 1, name, 1);
            assertEquals(ErrorCode.OK, tables.topics.byName(name).queue(0).writeStatus());
        }
        new BrokerTopics(tables).changedSince(0)
            .forEach((topic) -> assertEquals(Permission.READ_WRITE, topic.permission()));
    }

    /** Quadratic work would take minutes. */
    @Test
    @Timeout(10)
    void shouldAddDeletedTopicsAndLeasesInLinearTime()
    {
        final int count = 300_000;
        topic(1, "orders", 1);
        for (int id = 1; id <= count; id++)
        {
            tables.topics.addDeleted(id + 1, "gone");
            queue(0).lease(new Lease(id, id, 0, 0));
            tables.topics.removeLeases(1, id / 2);
        }

        assertEquals(count + 1, tables.topics.lastId());
        assertEquals(count / 2, queue(0).leases().length);
        for (int id = 0; id <= count; id++)
        {
            assertEquals(id > count / 2 ? new Lease(id, id, 0, 0) : null, queue(0).lease(id));
        }
    }

    @Test
    @Timeout(10)
    void shouldDeleteTopicsAndGroupsInLinearTime()
    {
        final int count = 30_000;
        group(1, "all");
        for (int id = 1; id <= count; id++)
        {
            topic(id, "t" + id, 1);
            group(id + 1, "g" + id);
            offsets(1, id, 0, 1);
            offsets(id + 1, id, 0, 1);
        }
        for (int id = 1; id < count; id++)
        {
            record(RecordType.TOPIC_DELETE, id, 0);
            record(RecordType.GROUP_DELETE, 0, GroupRecords.putGroupDelete(record, RecordLayout.HEADER_LENGTH, id + 1));
        }

        assertEquals(2, tables.groups.offsetCount());
        assertEquals(List.of(count), offsets().stream().map(CommittedOffset::topicId).toList());
    }

    @Test
    void shouldKeepNothingOfADeletedTopicButItsId()
    {
        topic(1, "orders", 2);
        topic(2, "fills", 2);
        group(1, "risk");
        message(1, 1, 7);
        offsets(1, 1, 1, 8);
        offsets(1, 2, 1, 3);
        final TopicQueue former = queue(1);
        record(RecordType.TOPIC_DELETE, 1, 0);
        message(1, 1, 8);
        offsets(1, 1, 1, 9);

        assertNull(tables.topics.byId(1));
        assertNull(tables.topics.byName("orders"));
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, former.readStatus());
        assertEquals(1, tables.topics.count());
        assertEquals(2, tables.topics.queueCount());
        assertEquals(List.of(2), offsets().stream().map(CommittedOffset::topicId).toList());
        assertEquals(1, tables.groups.offsetCount());

        topic(3, "orders", 1);
        assertEquals(3, tables.topics.byName("orders").id());
        assertEquals(0, tables.topics.byId(3).queue(0).nextAppendOffset);
        assertNotSame(former.consumeQueue(), tables.topics.byId(3).queue(0).consumeQueue());
    }

    @Test
    void shouldKeepNothingOfADeletedGroupButItsId()
    {
        topic(1, "orders", 2);
        group(1, "risk");
        group(2, "audit");
        offsets(1, 1, 1, 8);
        offsets(2, 1, 1, 3);
        lease(1, 7);
        lease(2, 8);
        record(RecordType.GROUP_DELETE, 0, GroupRecords.putGroupDelete(record, RecordLayout.HEADER_LENGTH, 1));
        offsets(1, 1, 1, 9);
        lease(1, 9);

        assertNull(tables.groups.byId(1));
        assertNull(tables.groups.byName("risk"));
        assertEquals(1, tables.groups.count());
        assertEquals(1, tables.groups.offsetCount());
        assertEquals(List.of(2), Stream.of(queue(1).leases()).map(Lease::groupId).toList());
        group(3, "risk");
        assertEquals(3, tables.groups.byName("risk").id());
        assertEquals(List.of(), tables.groups.byId(3).offsets());
    }

    @Test
    void shouldLeaveNothingBehindOfTerms()
    {
        record(RecordType.TERM, 0, 16);

        assertEquals(0, tables.topics.count());
        assertEquals(0, tables.groups.count());
    }

    @Test
    void shouldRefuseIdsThatDoNotFollow()
    {
        assertThrows(IllegalStateException.class, () -> topic(2, "orders", 1));
        assertThrows(IllegalStateException.class, () -> group(2, "risk"));
    }

    @Test
    void shouldRefuseUnknownRecordType()
    {
        assertThrows(IllegalStateException.class, () -> record(99, 0, 0));
    }

    @Test
    void shouldRevertMessagesToTheFirstOneCutOff()
    {
        topic(1, "orders", 1);
        message(1, 0, 0);
        message(1, 0, 1);
        message(1, 0, 2);
        tables.all.revert(messageAt(1, 0, 1), 0, 0);
        tables.all.revert(messageAt(1, 0, 2), 0, 0);

        assertEquals(1, tables.topics.byId(1).queue(0).nextAppendOffset);
    }

    @Test
    void shouldRevertOffsetsThatNoRecordHolds()
    {
        topic(1, "orders", 2);
        group(1, "risk");
        offsets(1, 1, 0, 5);
        final Group group = tables.groups.byId(1);
        assertTrue(group.committed(1, 0).moveTo(0, 9));
        assertTrue(group.committed(1, 1).moveTo(0, 4));
        tables.groups.revertOffsets();

        assertEquals(5, group.offset(1, 0).currentOffset());
        assertEquals(Group.NO_OFFSET, group.offset(1, 1).currentOffset());
    }

    /** Tables whose consume queues touch no file. */
    static Tables newTables()
    {
        return new Tables(ConsumeQueueStore.open(new JournalContext()
            .set(JournalContext.QUEUE_PAGE_POOL, 256 * 1024L)
            .set(JournalContext.DIRECTORY, Path.of("/data"))
            .storageIo(new SimulatedStorageIo())), new RecordVersions(RecordFormat.CURRENT), 4096, 1, false);
    }

    private List<CommittedOffset> offsets()
    {
        return tables.groups.byId(1).offsets();
    }

    private void topic(final int topicId, final String name, final int queueCount)
    {
        final int length = TopicRecords.putTopic(
            record, RecordLayout.HEADER_LENGTH, queueCount, name.getBytes(StandardCharsets.UTF_8));
        record(RecordType.TOPIC, topicId, length);
    }

    private void alter(
        final int topicId, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        record(RecordType.TOPIC_ALTER, topicId, TopicRecords.putTopicAlter(
            record, RecordLayout.HEADER_LENGTH, readQueueCount, writeQueueCount, permission));
    }

    private TopicQueue queue(final int queueId)
    {
        return tables.topics.byId(1).queue(queueId);
    }

    private void assertQueue(final int queueId, final ErrorCode readStatus, final ErrorCode writeStatus)
    {
        assertEquals(readStatus, queue(queueId).readStatus());
        assertEquals(writeStatus, queue(queueId).writeStatus());
    }

    private void group(final int groupId, final String name)
    {
        final int length = GroupRecords.putGroup(
            record, RecordLayout.HEADER_LENGTH, groupId, name.getBytes(StandardCharsets.UTF_8));
        record(RecordType.GROUP, 0, length);
    }

    private void offsets(final int groupId, final int topicId, final int queueId, final long queueOffset)
    {
        offsets(groupId, topicId, queueId, 0, queueOffset);
    }

    private void offsets(
        final int groupId, final int topicId, final int queueId, final int resetEpoch, final long queueOffset)
    {
        GroupRecords.putOffsetsRow(
            record, RecordLayout.HEADER_LENGTH, groupId, topicId, queueId, resetEpoch, queueOffset);
        record(RecordType.OFFSETS, 0, GroupRecords.OFFSETS_ROW_LENGTH);
    }

    private void lease(final int groupId, final long generation)
    {
        GroupRecords.putLeasesRow(
            record, RecordLayout.HEADER_LENGTH, 1, 1, new Lease(groupId, generation, 5, 1_000));
        record(RecordType.LEASES, 0, GroupRecords.LEASES_ROW_LENGTH);
    }

    private void message(final int topicId, final int queueId, final long queueOffset)
    {
        tables.all.apply(messageAt(topicId, queueId, queueOffset), 0, 0);
    }

    private UnsafeBuffer messageAt(final int topicId, final int queueId, final long queueOffset)
    {
        write(RecordType.MESSAGE, topicId, 10);
        header.queueOffset(queueOffset).storeTimestampAndQueue(0, queueId);

        return record;
    }

    private void record(final int type, final int topicId, final int bodyLength)
    {
        write(type, topicId, bodyLength);
        tables.all.apply(record, 0, 0);
    }

    private void write(final int type, final int topicId, final int bodyLength)
    {
        final int length = RecordLayout.recordLength(bodyLength);
        header.wrap(record);
        header.moveTo(0, length - RecordLayout.HEADER_LENGTH - bodyLength, 0);
        header.type(type).termAndTopic(0, topicId);
        header.publish(length, 0, 0);
    }
}
