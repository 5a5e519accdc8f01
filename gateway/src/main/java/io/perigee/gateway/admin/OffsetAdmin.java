package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Resets groups. Running consumers get the new offsets with their next pull. */
public final class OffsetAdmin
{
    private static final int UNSET = -1;

    private final GroupAdmin groups;
    private final Consuming consuming;

    public OffsetAdmin(final GroupAdmin groups, final Consuming consuming)
    {
        this.groups = groups;
        this.consuming = consuming;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
            Need.right(Right.MANAGE, "group").and(Needs.SEE_TOPIC),
            (request) -> groups.createIfListed(request, request.command().text("group"), () -> onReset(request)));
    }

    private void onReset(final Request request)
    {
        final Command command = request.command();
        request.admin(TopicAdmin.describeRouted(request, (admin, topic) -> reset(admin, topic, command)), (offsets) ->
        {
            request.caller().onChange(
                "offset-reset", "topic " + command.text("topic") + " group " + command.text("group"));
            consuming.followReset(request.broker(), command.text("group"),
                () -> request.reply(Command.success().json(Map.of("offsetTable", QueueTables.of(request, offsets)))));
        });
    }

    /** Returns the group's new offsets. Without {@code isForce}, a reset of all queues moves none forward. */
    private static Map<Integer, Long> reset(final Admin admin, final TopicInfo info, final Command command)
    {
        final String group = command.text("group");
        Errors.withResult(
            ErrorCode.GROUP_NAME_INVALID, ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST, () -> admin.describeGroup(group));
        if (TopicAdmin.IMPLIED_ID == info.topicId())
        {
            return Map.of(0, 0L);
        }

        final String topic = info.name();
        final int onlyQueueId = command.intValue("queueId", UNSET);
        final long offset = onlyQueueId < 0 ? UNSET : command.longValue("offset", UNSET);
        final long timestampMs = command.longValue("timestamp");
        final List<Integer> queueIds =
            onlyQueueId >= 0 ? List.of(onlyQueueId) : IntStream.range(0, info.readQueueCount()).boxed().toList();

        final Map<Integer, Long> offsets = new TreeMap<>();
        final SortedMap<Integer, Long> moves = new TreeMap<>();
        for (final int queueId : queueIds)
        {
            final long target = UNSET != offset ? within(admin.queueOffsets(topic, queueId), offset) :
                timestampMs < 0 ? admin.queueOffsets(topic, queueId).maxOffset() :
                admin.searchOffset(topic, queueId, timestampMs).queueOffset();
            final long committed = admin.committedOffset(group, topic, queueId);
            offsets.put(queueId, committed);
            if (onlyQueueId >= 0 || command.isTrue("isForce") || GroupOffset.NONE == committed || target < committed)
            {
                moves.put(queueId, target);
            }
        }
        admin.resetQueues(group, topic, moves);
        offsets.putAll(moves);

        return offsets;
    }

    /** RocketMQ also accepts the offset after the end. */
    private static long within(final QueueOffsets range, final long offset)
    {
        if (offset < range.minOffset() || offset > range.maxOffset() + 1)
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR,
                "The queue has no offset " + offset + ": use " + range.minOffset() + " to " + range.maxOffset());
        }

        return range.nearest(offset);
    }
}
