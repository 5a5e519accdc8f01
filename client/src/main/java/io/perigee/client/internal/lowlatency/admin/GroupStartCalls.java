package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.shared.start.StartPoint;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartEncoder;

/** Reads the start of a group without joining it. */
public final class GroupStartCalls
{
    private GroupStartCalls()
    {
    }

    public static Call<StartReading> read(final String group, final String topic)
    {
        return GroupCalls.id(group).then((groupId) -> 0 == groupId ? Call.value(StartReading.NONE) :
            TopicCalls.describe(topic).then((info) -> read(groupId, info.topicId())))
            .recover(ErrorCode.TOPIC_NOT_FOUND, StartReading.NONE);
    }

    private static Call<StartReading> read(final int groupId, final int topicId)
    {
        return Call.of((out) -> out.write(out.frame(new GroupStartEncoder()::wrapAndApplyHeader)
            .action(GroupStartAction.READ).groupId(groupId).topicId(topicId).replacedId(StartPoint.NONE)
            .argument(0).queueId(0).startId(StartPoint.NONE).encodedLength()),
            (answer) -> StartReading.of(answer.start()));
    }
}
