package io.perigee.broker;

import io.perigee.protocol.CloseSessionEncoder;
import io.perigee.protocol.GroupDeleteEncoder;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.GroupPollEncoder;
import io.perigee.protocol.GroupQueryEncoder;
import io.perigee.protocol.LeaseRequestEncoder;
import io.perigee.protocol.SendBackEncoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A member of a consumer group, which asks for queue 0 of topic 1.
 */
final class TestMember extends TestClient
{
    TestMember(final BrokerFixture fixture, final long memberId)
    {
        super(fixture, Lane.REQUEST);
        this.memberId = memberId;
        open(Lane.REQUEST);
    }

    void pollGroup(final int groupId, final long generation)
    {
        new GroupPollEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).generation(generation).groupId(groupId);
        deliver(GroupPollEncoder.BLOCK_LENGTH);
    }

    /** Ask for the rows of a group, from a number on. */
    void queryGroup(final String name, final int firstRow)
    {
        final GroupQueryEncoder query = new GroupQueryEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).groupId(0).firstRow(firstRow).groupName(name);
        deliver(query.encodedLength());
    }

    void deleteGroup(final String name)
    {
        final GroupDeleteEncoder delete = new GroupDeleteEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).groupName(name);
        deliver(delete.encodedLength());
    }

    void acquire(final int groupId, final long lastGeneration)
    {
        lease(groupId, lastGeneration, 0);
    }

    void release(final int groupId, final long generation)
    {
        lease(groupId, generation, 1);
    }

    void offer(final int groupId, final long generation)
    {
        lease(groupId, generation, 2);
    }

    void sendBack(final int groupId, final int topicId, final long position, final int level, final int maxCount)
    {
        new SendBackEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).position(position).topicId(topicId).queueId(0)
            .groupId(groupId).delayLevel(level).maxReconsumeCount(maxCount);
        deliver(SendBackEncoder.BLOCK_LENGTH);
    }

    void closeSession()
    {
        final CloseSessionEncoder close = new CloseSessionEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).status(0).explanation("");
        deliver(close.encodedLength());
    }

    private void lease(final int groupId, final long generation, final int release)
    {
        new LeaseRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).generation(generation).topicId(1).queueId(0)
            .groupId(groupId).release(release).orderlyMs(0);
        deliver(LeaseRequestEncoder.BLOCK_LENGTH);
    }

    /** The next frame of a kind; lists of members come at any time. */
    MutableDirectBuffer frame(final int templateId)
    {
        MutableDirectBuffer frame = reply();
        while (GroupMembersDecoder.TEMPLATE_ID == templateId(frame))
        {
            frame = reply();
        }
        assertEquals(templateId, templateId(frame));

        return frame;
    }
}
