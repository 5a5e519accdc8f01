package io.perigee.broker.simulation;

import io.perigee.broker.MemberView;
import io.perigee.broker.history.History;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PeerMessageDecoder;
import io.perigee.raft.Leadership;
import io.perigee.raft.Member;
import io.perigee.raft.RaftMessage;
import io.perigee.sim.TraceKind;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The invariants of a Raft group, checked after each step of each agent and for each frame. The {@link History} and the
 * readers check those of queues, producers and groups.
 */
final class RaftRules
{
    static final Path VOTE_FILE = SimulatedReplica.DIRECTORY.resolve(DirectoryLayout.VOTE_FILE);
    private static final int VOTE_OFFSET = 20;

    private final Map<Long, Integer> leaders = new HashMap<>();
    /** By position. */
    private final TreeMap<Long, Integer> committedCrcs = new TreeMap<>();
    private final Map<Integer, Observed> observed = new HashMap<>();
    private final boolean isDurable;
    private final int segmentLength;
    private long commitPosition;
    private long commitTerm;

    /** What was seen of one member. */
    private static final class Observed
    {
        /** By the term of its last record: how far it has had the log, at the group's level. */
        private final Long2LongHashMap positions = new Long2LongHashMap(0);
        private final Map<Long, Integer> votes = new HashMap<>();
        private long sentTerm;
        private MemberView view;
        private Leadership leadership;
        private long endPosition;
        private long checkedPosition;
    }

    RaftRules(final boolean isDurable, final int segmentLength)
    {
        this.isDurable = isDurable;
        this.segmentLength = segmentLength;
    }

    /** The group starts with the log of a standalone broker. */
    void inherit(final long position)
    {
        commitPosition = position;
    }

    /** The member has lost its vote file. */
    void forgetVotes(final SimulatedReplica member)
    {
        of(member.number).votes.clear();
        of(member.number).sentTerm = 0;
    }

    void check(final SimulatedReplica member)
    {
        final MemberView view = member.view();
        if (null == view)
        {
            return;
        }

        final Observed seen = of(member.number);
        final BrokerPositions positions = member.context().positions();
        final long commit = next(positions.commit().get());
        if (view != seen.view)
        {
            seen.view = view;
            seen.checkedPosition = commit;
        }
        final long position = isDurable ? member.durablePosition() : member.endPosition();
        if (position > seen.positions.get(view.log().lastTerm()))
        {
            seen.positions.put(view.log().lastTerm(), position);
        }

        require(commit >= seen.checkedPosition, member, "has lowered its commit position");
        require(commit <= member.endPosition(), member, "has cut committed records");
        require(positions.dispatch().get() <= commit, member, "delivers uncommitted records");
        if (null != view.node().leadership())
        {
            checkLeader(member, view, seen);
        }
        if (view.log().commitPosition() > commitPosition)
        {
            checkCommit(member, view);
        }
        checkRecords(member, view.reader(), seen, commit);
    }

    void onFrame(
        final SimulatedReplica sender, final int receiverId, final DirectBuffer buffer, final int offset)
    {
        final PeerMessageDecoder frame =
            new PeerMessageDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final Observed seen = of(sender.number);
        final RaftMessage.Type type = RaftMessage.Type.values()[frame.kind()];
        final int candidateId = switch (type)
        {
            case VOTE, TRANSFER_VOTE -> sender.number;
            case VOTE_GRANT -> receiverId;
            default -> 0;
        };

        require(frame.term() >= seen.sentTerm, sender, "has lowered its term");
        if (frame.term() > seen.sentTerm || 0 != candidateId)
        {
            final ByteBuffer stored = storedVote(sender);
            require(stored.getLong(0) > frame.term() ||
                stored.getLong(0) == frame.term() && (0 == candidateId || candidateId == stored.getInt(Long.BYTES)),
                sender, "sends before its vote is on the disk");
        }
        seen.sentTerm = frame.term();
        require(0 == candidateId || candidateId == seen.votes.computeIfAbsent(frame.term(), (term) -> candidateId),
            sender, "votes twice in a term");
    }

    static boolean isRecovering(final SimulatedReplica member)
    {
        return 0 != storedVote(member).getInt(Long.BYTES + Integer.BYTES);
    }

    private static ByteBuffer storedVote(final SimulatedReplica member)
    {
        final ByteBuffer stored = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        member.storage.readDurable(VOTE_FILE, VOTE_OFFSET, stored);

        return stored;
    }

    private void checkLeader(final SimulatedReplica member, final MemberView view, final Observed seen)
    {
        if (seen.leadership != view.node().leadership())
        {
            seen.leadership = view.node().leadership();
            seen.endPosition = 0;
            member.record(TraceKind.LEADER_ELECTED);
            require(null == leaders.put(view.node().term(), member.number), member, "is a second leader of its term");
            if (view.node().term() > commitTerm && !committedCrcs.isEmpty())
            {
                require(seen.leadership.startPosition() >= commitPosition, member, "leads without committed records");
                checkRecord(member, view.reader(), committedCrcs.lastKey());
            }
        }
        require(view.log().endPosition() >= seen.endPosition, member, "has cut its log as the leader");
        seen.endPosition = view.log().endPosition();
    }

    private void checkCommit(final SimulatedReplica member, final MemberView view)
    {
        commitPosition = view.log().commitPosition();
        commitTerm = view.node().term();
        require(member.number == leaders.getOrDefault(commitTerm, 0), member, "commits ahead of its leader");
        require(view.log().members().all().stream().filter(Member::isVoter)
            .mapToInt((voter) -> of(voter.id()).positions.get(commitTerm) >= commitPosition ? 1 : -1).sum() > 0,
            member, "commits records that no majority has had in its term");
    }

    private void checkRecords(
        final SimulatedReplica member, final LogReader reader, final Observed seen, final long commit)
    {
        while (seen.checkedPosition < commit)
        {
            seen.checkedPosition =
                checkRecord(member, reader, seen.checkedPosition) ? next(reader.endPosition()) : commit;
        }
    }

    /** Returns false if the record is removed or has rotted. */
    private boolean checkRecord(final SimulatedReplica member, final LogReader reader, final long position)
    {
        final int length = reader.verifiedAt(position);
        require(length >= 0 || member.hasBadDisk, member, "has no record where one is committed");
        if (length > 0)
        {
            final int crc = RecordLayout.crc(reader.buffer(), reader.offset());
            require(crc == committedCrcs.computeIfAbsent(position, (key) -> crc), member, "has another record");
            if (0 == next(reader.endPosition()) % segmentLength)
            {
                member.record(TraceKind.SEGMENT_ROLLED);
            }
        }
        reader.release();

        return length > 0;
    }

    private Observed of(final int memberId)
    {
        return observed.computeIfAbsent(memberId, (id) -> new Observed());
    }

    private long next(final long position)
    {
        return RecordLayout.nextPosition(position, segmentLength);
    }

    private static void require(final boolean holds, final SimulatedReplica member, final String complaint)
    {
        if (!holds)
        {
            throw new AssertionError("member " + member.number + " " + complaint + ": " + member);
        }
    }
}
