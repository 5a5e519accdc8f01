package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;

/**
 * Rejects a place that is past the end of all chosen queues at all brokers. Queues differ in length, so one queue that
 * reaches the place is enough. A broker that does not answer may have that queue.
 */
public final class PlaceCheck
{
    private final BrokerAdmins brokers;
    private final String topic;
    private final List<Integer> queueIds;

    /** @param queueIds empty for all queues. */
    public PlaceCheck(final BrokerAdmins brokers, final String topic, final List<Integer> queueIds)
    {
        this.brokers = brokers;
        this.topic = topic;
        this.queueIds = queueIds;
    }

    /** @throws CommandException with {@link ErrorCode#OFFSET_TOO_LARGE}. */
    public void check(final Place place)
    {
        if (place.offset() > 0)
        {
            checkOffset(place.offset());
        }
        else if (null != place.time() && place.time().isAfter(Instant.now()))
        {
            checkFutureTime(place.time());
        }
    }

    private void checkOffset(final long offset)
    {
        final long end = max((admin, queueId) -> admin.queueOffsets(topic, queueId).maxOffset()).orElse(offset);
        if (offset > end)
        {
            final String queues = queueIds.isEmpty() ? "each queue" : "each chosen queue";
            throw new CommandException(ErrorCode.OFFSET_TOO_LARGE,
                "offset " + offset + " is past the end of " + queues + " of topic '" + topic + "'",
                "Write an offset up to " + end + ", latest, or " + PlaceParser.TIMES + ".");
        }
    }

    /** A broker's clock can be ahead, so a stored message can have such a time. */
    private void checkFutureTime(final Instant time)
    {
        if (0 == max((admin, id) -> admin.searchOffset(topic, id, time.toEpochMilli()).isMessage() ? 1 : 0).orElse(1))
        {
            throw new CommandException(ErrorCode.OFFSET_TOO_LARGE,
                "the time " + time + " is in the future, past the end of topic '" + topic + "'",
                "Write latest, or an earlier time such as 'yesterday 09:30'.");
        }
    }

    /** Empty if no chosen queue exists, or a broker is missing. */
    private OptionalLong max(final ToLongBiFunction<Admin, Integer> figure)
    {
        final OptionalLong max = brokers.request((admin) -> IntStream.range(0, admin.describeTopic(topic).queueCount())
            .filter((queueId) -> queueIds.isEmpty() || queueIds.contains(queueId))
            .mapToLong((queueId) -> figure.applyAsLong(admin, queueId)).max())
            .values().stream().flatMapToLong(OptionalLong::stream).max();

        return brokers.silent().isEmpty() && brokers.errors().isEmpty() ? max : OptionalLong.empty();
    }
}
