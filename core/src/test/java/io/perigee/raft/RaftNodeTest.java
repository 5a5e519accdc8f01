package io.perigee.raft;

import io.perigee.raft.RaftMessage.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Member 1 of 3, in term 2, with 100 bytes of term 1; the test plays the others. */
class RaftNodeTest implements RaftNode.Effects
{
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RECOVERY_ID = 77;

    private final List<String> sent = new ArrayList<>();
    private final Map<Integer, RaftMessage> last = new HashMap<>();
    private RaftLog log;
    private RaftNode node;
    private Vote vote;
    private boolean isDiskSlow;
    private long nowNs;

    RaftNodeTest()
    {
        start(3, true, 1);
    }

    @Override
    public void send(final int memberId, final RaftMessage message)
    {
        sent.add(message.type + ">" + memberId);
        last.put(memberId, message.copy());
    }

    @Override
    public void store(final Vote newVote)
    {
        vote = newVote;
    }

    @Override
    public void onTransition(final String reason)
    {
    }

    @Test
    void shouldLetFitMembersCampaignFirstAfterASilence()
    {
        node.onStorage(100, true);
        request(2, Type.BEAT, 2, 1, 100);

        pass(2 * TIMEOUT_NS);
        assertEquals(RaftRole.FOLLOWER, node.role());

        pass(2 * TIMEOUT_NS);
        assertEquals(RaftRole.PRE_CANDIDATE, node.role());
    }

    @Test
    void shouldSendNothingBeforeItsVoteIsStored()
    {
        isDiskSlow = true;
        request(2, Type.VOTE, 3, 1, 100);
        request(2, Type.BEAT, 3, 3, 200);
        assertEquals(List.of(), sent);
        assertEquals(0, node.followedId());

        node.onStored(vote, nowNs);
        assertEquals(new Vote(3, 2, false), vote);
        assertEquals(List.of("VOTE_GRANT>2", "BEAT_REPLY>2"), sent);
    }

    @Test
    void shouldVoteOnceInATermAlsoAfterSteppingDown()
    {
        elect();
        node.resign("test");
        request(2, Type.VOTE, 3, 3, 900);

        assertFalse(sent.contains("VOTE_GRANT>2"));
    }

    @ParameterizedTest
    @CsvSource({"0,900,false", "1,96,false", "1,100,true", "2,8,true"})
    void shouldCompareTheLastRecords(final long lastTerm, final long position, final boolean isGranted)
    {
        request(2, Type.PRE_VOTE, 5, lastTerm, position);
        assertEquals(2, node.term());
        request(2, Type.VOTE, 6, lastTerm, position);

        assertEquals(isGranted ? List.of("PRE_VOTE_GRANT>2", "VOTE_GRANT>2") : List.of(), sent);
    }

    @Test
    void shouldNotRaiseItsTermWhileItIsAlone()
    {
        pass(20 * TIMEOUT_NS);

        assertEquals(RaftRole.PRE_CANDIDATE, node.role());
        assertEquals(2, node.term());
    }

    @Test
    void shouldKeepItsTermIfTheLeaderIsNotGoneAfterAll()
    {
        request(2, Type.BEAT, 2, 1, 100);
        pass(TIMEOUT_NS / 5);
        assertFalse(node.isLate(2, nowNs));
        pass(TIMEOUT_NS / 20);
        assertTrue(node.isLate(2, nowNs));
        assertFalse(node.isLate(3, nowNs));

        node.onLeaderGone(nowNs);
        assertEquals(List.of("BEAT_REPLY>2", "PRE_VOTE>2", "PRE_VOTE>3"), sent);
        request(2, Type.BEAT, 2, 1, 100);

        assertEquals(2, node.followedId());
        assertEquals(2, node.term());
    }

    @ParameterizedTest
    @CsvSource({"96,PRE_CANDIDATE,PRE_VOTE>3", "100,PRE_CANDIDATE,PRE_VOTE>3", "104,FOLLOWER,PRE_VOTE_GRANT>3"})
    void shouldLetOneMemberCampaignWhenTheLeaderIsGone(final long position, final RaftRole role, final String answer)
    {
        request(2, Type.BEAT, 2, 1, 100);
        node.onLeaderGone(nowNs);
        sent.clear();

        request(3, Type.PRE_VOTE, 2, 1, position);

        assertEquals(role, node.role());
        assertEquals(List.of(answer), sent.stream().filter((message) -> message.endsWith(">3")).toList());
    }

    @Test
    void shouldOnlyVoteWhenTheLeaderIsGoneAndItIsUnfit()
    {
        node.onStorage(0, true);
        request(2, Type.BEAT, 2, 1, 100);
        node.onLeaderGone(nowNs);
        request(3, Type.PRE_VOTE, 2, 1, 100);

        assertEquals(List.of("BEAT_REPLY>2", "PRE_VOTE_GRANT>3"), sent);
    }

    @Test
    void shouldSpreadItsTimeouts()
    {
        final Set<Long> timeouts = new HashSet<>();
        for (int seed = 0; seed < 20; seed++)
        {
            start(3, true, seed);
            awaitCampaign();
            assertTrue(nowNs >= TIMEOUT_NS && nowNs <= 3 * TIMEOUT_NS / 2);
            timeouts.add(nowNs);
        }

        assertTrue(timeouts.size() > 10);
    }

    @Test
    void shouldStickToALiveLeaderUnlessThatHandsOver()
    {
        request(2, Type.BEAT, 2, 2, 200);
        request(3, Type.PRE_VOTE, 2, 2, 200);
        request(3, Type.VOTE, 3, 2, 200);
        assertEquals(List.of("BEAT_REPLY>2"), sent);

        request(3, Type.TRANSFER_VOTE, 3, 2, 200);
        assertEquals(new Vote(3, 3, false), vote);
    }

    @Test
    void shouldRejectALeaderOfAnOlderTerm()
    {
        request(2, Type.BEAT, 1, 1, 200);

        assertEquals(List.of("NEWER_TERM>2"), sent);
        assertEquals(0, node.followedId());
    }

    @Test
    void shouldNotCountAPreVoteAsAVote()
    {
        awaitCampaign();
        final RaftMessage late = last.get(3);
        reply(2, Type.PRE_VOTE_GRANT, 0);
        last.put(3, late);
        reply(3, Type.PRE_VOTE_GRANT, 0);

        assertEquals(RaftRole.CANDIDATE, node.role());
    }

    @Test
    void shouldStepDownWithoutAQuorumButNotAfterItsOwnPause()
    {
        elect();
        nowNs += 10 * TIMEOUT_NS;
        pass(TIMEOUT_NS);
        assertEquals(RaftRole.LEADER, node.role());

        pass(2 * TIMEOUT_NS);
        assertNull(node.leadership());
    }

    @Test
    void shouldCommitOlderTermsOnlyThroughItsOwnRecord()
    {
        elect();
        progress(2, 100, 100);
        assertEquals(0, log.commitPosition());
        assertFalse(node.leadership().mayChangeMembers());

        progress(2, 200, 200);
        assertEquals(200, log.commitPosition());
    }

    @ParameterizedTest
    @CsvSource({"true,0", "false,200"})
    void shouldCountThePositionOfItsLevel(final boolean isDurable, final long committed)
    {
        start(3, isDurable, 1);
        elect();
        progress(2, 200, 100);

        assertEquals(committed, log.commitPosition());
    }

    @Test
    void shouldCommitWithoutItsOwnDisk()
    {
        elect();
        log.onPositions(300, 200);
        progress(2, 300, 300);
        assertEquals(200, log.commitPosition());

        progress(3, 300, 300);
        assertEquals(300, log.commitPosition());
    }

    @Test
    void shouldNotTakeHalfOfTheVotersForAMajority()
    {
        elect();
        log.onMembers(150, log.members().with(Member.parse("4=d:1")));
        progress(2, 200, 200);

        assertEquals(0, log.commitPosition());
    }

    @Test
    void shouldChangeMembersOneAtATimeAndNotCountLearners()
    {
        elect();
        progress(2, 200, 200);
        log.onMembers(200, log.members().with(Member.parse("4=d:1/learner")).with(Member.parse("5=e:1/learner")));
        log.onPositions(300, 300);
        progress(4, 300, 300);
        progress(5, 300, 300);
        assertFalse(node.leadership().mayChangeMembers());

        progress(2, 300, 300);
        assertTrue(node.leadership().mayChangeMembers());
    }

    @Test
    void shouldConfirmAReadByALaterRoundOnly()
    {
        elect();
        progress(2, 200, 200);
        final long round = node.leadership().requestRound();
        reply(3, Type.BEAT_REPLY, 0);
        assertTrue(node.leadership().confirmedRound() < round);

        reply(3, Type.BEAT_REPLY, 0);
        assertEquals(round, node.leadership().confirmedRound());
    }

    @Test
    void shouldHandOverWhenTheSuccessorHasEverythingAndResumeAfterATimeout()
    {
        elect();
        progress(2, 200, 200);
        log.onPositions(300, 300);
        assertFalse(node.leadership().transfer(3, nowNs));
        assertTrue(node.leadership().transfer(2, nowNs));
        progress(3, 300, 300);
        assertFalse(sent.contains("TRANSFER>2"));

        progress(2, 300, 300);
        assertTrue(sent.contains("TRANSFER>2"));
        pass(TIMEOUT_NS);
        assertFalse(node.leadership().isTransferring());
    }

    @Test
    void shouldNeedAllVotersIfTheMajorityIsRecovering()
    {
        awaitCampaign();
        reply(2, Type.PRE_VOTE_GRANT, RECOVERY_ID);
        assertEquals(RaftRole.PRE_CANDIDATE, node.role());

        reply(3, Type.PRE_VOTE_GRANT, RECOVERY_ID);
        assertEquals(RaftRole.CANDIDATE, node.role());
    }

    @Test
    void shouldEndARecoveryOnlyWhenTheMemberHasCaughtUp()
    {
        elect();
        progress(2, 200, 200);
        log.onPositions(300, 300);
        node.leadership().onProgress(3, 300, 200);
        assertEquals(0, recover(3, TIMEOUT_NS));

        node.leadership().onProgress(3, 300, 300);
        assertEquals(RECOVERY_ID, recover(3, TIMEOUT_NS));
        assertEquals(200, log.commitPosition());
    }

    @Test
    void shouldOutwaitACampaignThatMayHoldALostVote()
    {
        start(5, true, 1);
        elect();
        progress(2, 200, 200);
        progress(3, 200, 200);
        node.leadership().onProgress(4, 200, 200);

        assertEquals(0, recover(4, RaftNode.MAX_CAMPAIGN_NS));
        assertEquals(RECOVERY_ID, recover(4, 2 * RaftNode.MAX_CAMPAIGN_NS));
    }

    @Test
    void shouldBackOffByTermsAndTakeMembersBack()
    {
        log.onTerm(new RaftLog.TermStart(3, 100, 1, 0));
        log.onMembers(150, log.members().without(3));
        log.onPositions(200, 200);
        assertNull(log.conflict(1, 80));
        assertEquals(new RaftLog.Conflict(1, 100), log.conflict(1, 120));
        assertEquals(new RaftLog.Conflict(1, 100), log.conflict(2, 80));

        log.cut(new RaftLog.Conflict(2, 72));
        assertEquals(100, log.endPosition());
        assertEquals(3, log.members().all().size());
        log.commit(64);
        assertThrows(IllegalStateException.class, () -> log.cut(new RaftLog.Conflict(1, 56)));
        log.cut(new RaftLog.Conflict(1, 64));
        assertEquals(64, log.durablePosition());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:1", "0=a:1", "1=a:65535", "1=a:1,", "1=a:1,1=b:1", "1=a:1,2=a:2", "1=a:1/learner"})
    void shouldRejectAList(final String text)
    {
        assertThrows(IllegalArgumentException.class, () -> Members.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2, false, the term of a member never goes back (3 > 2)",
        "3, 1, false, a member votes once in a term",
        "3, 0, false, a member votes once in a term",
        "4, 0, true, a recovery begins only at the start of a member"})
    void shouldStopAtAnIllegalVote(
        final long term, final int candidateId, final boolean isRecovering, final String rule)
    {
        request(2, Type.VOTE, 3, 1, 100);

        assertBreaks(rule, () -> vote.checkSuccessor(new Vote(term, candidateId, isRecovering)));
    }

    @Test
    void shouldStopIfItsLogShrinksWhileItLeads()
    {
        elect();
        pass(1);
        log.onPositions(150, 150);

        assertBreaks("the log of a leader only grows (200 > 150)", () -> pass(1));
    }

    @Test
    void shouldStopIfMoreIsDurableThanAppended()
    {
        assertBreaks("only appended records are durable (108 > 100)", () -> log.onPositions(100, 108));
    }

    @Test
    void shouldBreakNoInvariantWhateverItsPeersSend()
    {
        final Set<RaftRole> roles = new HashSet<>();
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++)
        {
            final int from = 2 + random.nextInt(3);
            final RaftMessage message = last.computeIfAbsent(from, (id) -> new RaftMessage());
            message.term = node.term() + random.nextInt(-4, 5) / 4;
            message.round += random.nextInt(-4, 5) / 4;
            message.lastTerm = random.nextInt(3);
            isDiskSlow = random.nextBoolean();
            reply(from, Type.values()[random.nextInt(Type.values().length)], random.nextInt(5) / 4);
            pass(0 == random.nextInt(20) ? 2 * TIMEOUT_NS : 0);
            roles.add(node.role());
        }

        assertEquals(Set.of(RaftRole.values()), roles);
    }

    private static void assertBreaks(final String rule, final Executable action)
    {
        assertEquals("broken invariant: " + rule, assertThrows(IllegalStateException.class, action).getMessage());
    }

    private void start(final int count, final boolean isDurable, final long seed)
    {
        nowNs = 0;
        log = new RaftLog(Members.parse("1=a:1,2=b:1,3=c:1" + (5 == count ? ",4=d:1,5=e:1" : "")), 0);
        log.onTerm(new RaftLog.TermStart(1, 0, 2, 0));
        log.onPositions(100, 100);
        vote = new Vote(2, 0, false);
        node = new RaftNode(
            new RaftNode.Config(1, isDurable, TIMEOUT_NS, false), log, vote, new SplittableRandom(seed), this, nowNs);
    }

    private void awaitCampaign()
    {
        while (RaftRole.FOLLOWER == node.role())
        {
            pass(1);
        }
    }

    /** Win term 3, and force its first record up to position 200. */
    private void elect()
    {
        awaitCampaign();
        for (final Type grant : List.of(Type.PRE_VOTE_GRANT, Type.VOTE_GRANT))
        {
            IntStream.rangeClosed(2, log.members().all().size() / 2 + 1).forEach((id) -> reply(id, grant, 0));
        }
        log.onTerm(new RaftLog.TermStart(3, 100, 1, 0));
        log.onPositions(200, 200);
    }

    /** A member recovers and those before it answer; returns the id in its last heartbeat. */
    private long recover(final int memberId, final long durationNs)
    {
        for (final long endNs = nowNs + durationNs; nowNs < endNs; pass(TIMEOUT_NS / 5))
        {
            IntStream.range(2, memberId).forEach((id) -> reply(id, Type.BEAT_REPLY, 0));
            reply(memberId, Type.BEAT_REPLY, RECOVERY_ID);
        }

        return last.get(memberId).recoveryId;
    }

    private void progress(final int memberId, final long received, final long durable)
    {
        pass(TIMEOUT_NS / 5);
        node.leadership().onProgress(memberId, received, durable);
        reply(memberId, Type.BEAT_REPLY, 0);
    }

    private void request(final int from, final Type type, final long term, final long lastTerm, final long position)
    {
        final RaftMessage message = new RaftMessage();
        message.term = term;
        message.lastTerm = lastTerm;
        message.position = position;
        last.put(from, message);
        reply(from, type, 0);
    }

    private void reply(final int from, final Type type, final long recoveryId)
    {
        final RaftMessage message = last.get(from);
        message.type = type;
        message.recoveryId = recoveryId;
        node.onMessage(from, message, nowNs);
        pass(1);
    }

    private void pass(final long durationNs)
    {
        final long endNs = nowNs + durationNs;
        while (nowNs < endNs)
        {
            nowNs += TIMEOUT_NS / 100;
            if (!isDiskSlow)
            {
                node.onStored(vote, nowNs);
            }
            node.onTick(nowNs);
        }
    }
}
