package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin;
import io.perigee.client.StageLatency;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.BrokerAlterEncoder;
import io.perigee.protocol.BrokerRemoveEncoder;
import io.perigee.protocol.LatencyQueryEncoder;
import io.perigee.protocol.LatencyReplyDecoder;
import io.perigee.protocol.MemberReplyDecoder;
import io.perigee.protocol.MemberRequestEncoder;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaReplyDecoder;
import io.perigee.protocol.ReplicaRequestEncoder;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.SettingsQueryEncoder;
import io.perigee.protocol.SettingsReplyDecoder;
import io.perigee.settings.SettingValue;
import org.agrona.collections.LongArrayList;

import java.util.ArrayList;
import java.util.List;

/** The calls about a broker as a whole. */
public final class ReplicaCalls
{
    private static final int MAX_STAGES = 64;

    private record LatencyPart(StageLatency stage, int stageCount, long nextNs)
    {
    }

    private ReplicaCalls()
    {
    }

    /** Change the permission for all topics, unless it is -1, and return it. */
    static Call<Integer> permission(final int permission)
    {
        return Call.of((out) -> out.write(out.frame(new BrokerAlterEncoder()::wrapAndApplyHeader)
            .permission(permission).encodedLength()), (answer) -> answer.topic().brokerPermission());
    }

    static Call<?> remove(final String brokerName)
    {
        return Call.of((out) -> out.write(out.frame(new BrokerRemoveEncoder()::wrapAndApplyHeader)
            .brokerName(brokerName).encodedLength()), Answer::status);
    }

    public static Call<Admin.Replica> replica(final int action, final int requiredSlaves)
    {
        return replica(action, requiredSlaves, 0);
    }

    static Call<Admin.Replica> replica(final int action, final int requiredSlaves, final long trimPosition)
    {
        return Call.of((out) -> out.write(out.frame(new ReplicaRequestEncoder()::wrapAndApplyHeader)
            .action(action).requiredSlaves(requiredSlaves).trimPosition(trimPosition).encodedLength()),
            ReplicaCalls::decodeReplica);
    }

    static Call<MemberState> member(final int action, final int memberId, final String address)
    {
        return Call.reading((out) -> out.write(out.frame(new MemberRequestEncoder()::wrapAndApplyHeader)
            .action(action).memberId(memberId).address(address).encodedLength()), ReplicaCalls::readMember);
    }

    /** Histograms come in small parts, so that no duty cycle of the broker takes long. */
    static List<StageLatency> latencies(final BlockingCalls calls)
    {
        final List<StageLatency> stages = new ArrayList<>();
        StageLatency stage = null;
        long fromNs = 0;
        int stageCount = 1;
        while (stages.size() < stageCount)
        {
            final LatencyPart part = calls.get(latency(stages.size(), fromNs), "", AccessRefusals.NEEDS_MONITOR);
            stageCount = Math.min(part.stageCount, MAX_STAGES);
            stage = 0 == fromNs ? part.stage : stage.plus(part.stage);
            fromNs = part.nextNs > fromNs ? part.nextNs : 0;
            if (0 == fromNs && stages.size() < stageCount)
            {
                stages.add(stage);
            }
        }

        return stages;
    }

    /** Add the remaining settings to a list. */
    static Call<List<SettingValue>> settings(final List<SettingValue> rows)
    {
        final int firstRow = rows.size();
        return Call.of((out) -> out.write(out.frame(new SettingsQueryEncoder()::wrapAndApplyHeader)
            .firstRow(firstRow).encodedLength()), (answer) -> decodeSettings(answer, rows, firstRow))
            .then((hasMore) -> hasMore ? settings(rows) : Call.value(rows));
    }

    /** Returns whether more rows follow. A call can be repeated, so it first drops what it has added before. */
    private static boolean decodeSettings(final Answer answer, final List<SettingValue> rows, final int firstRow)
    {
        final SettingsReplyDecoder reply = answer.as(new SettingsReplyDecoder()::wrapAndApplyHeader);
        rows.subList(firstRow, rows.size()).clear();
        reply.rows().forEach(
            (row) -> rows.add(new SettingValue(row.settingName(), row.settingValue(), 1 == row.isDefault())));
        return rows.size() > firstRow && rows.size() < reply.rowCount();
    }

    private static Call<LatencyPart> latency(final int stage, final long fromNs)
    {
        return Call.of((out) -> out.write(out.frame(new LatencyQueryEncoder()::wrapAndApplyHeader)
            .fromNs(fromNs).stage(stage).encodedLength()), ReplicaCalls::decodeLatency);
    }

    private static LatencyPart decodeLatency(final Answer answer)
    {
        final LatencyReplyDecoder reply = answer.as(new LatencyReplyDecoder()::wrapAndApplyHeader);
        final LongArrayList pairs = new LongArrayList();
        for (final LatencyReplyDecoder.BucketsDecoder bucket : reply.buckets())
        {
            pairs.addLong(bucket.latencyNs());
            pairs.addLong(bucket.samples());
        }
        return new LatencyPart(
            new StageLatency(reply.stageName(), pairs.toLongArray()), reply.stageCount(), reply.nextNs());
    }

    private static Call<MemberState> readMember(final Answer answer)
    {
        final MemberReplyDecoder reply = answer.as(new MemberReplyDecoder()::wrapAndApplyHeader);
        return Call.done(answer.result(MemberState.decode(reply)).explained(reply.explanation()));
    }

    private static Admin.Replica decodeReplica(final Answer answer)
    {
        final ReplicaReplyDecoder reply = answer.as(new ReplicaReplyDecoder()::wrapAndApplyHeader);
        final ReplicaRole[] roles = ReplicaRole.values();
        final Admin.Storage storage = new Admin.Storage(reply.logLengthBytes(),
            reply.diskUsedBytes(), reply.diskFreeBytes(), reply.retentionTimeMs(), reply.retentionLengthBytes(),
            reply.delayedMessages(), reply.storedSteps(), reply.refusedSteps(),
            reply.logOrderReaders(), reply.logOrderLagBytes());
        return new Admin.Replica(
            reply.role() >= 0 && reply.role() < roles.length ? roles[reply.role()] : ReplicaRole.SLAVE,
            reply.appendPosition(), reply.durablePosition(), reply.dispatchPosition(), reply.lastStoreTimestampMs(),
            reply.requiredSlaves(), reply.peerCount(), storage, Obstacle.of(reply.obstacles()),
            reply.recordVersion());
    }
}
