package io.perigee.gateway.admin;

import io.perigee.gateway.request.Request;

import java.util.LinkedHashMap;
import java.util.Map;

/** Writes RocketMQ's tables that have a queue as key. */
final class QueueTables
{
    private QueueTables()
    {
    }

    static Object key(final Request request, final String topic, final int queueId)
    {
        return Map.of("brokerName", request.broker().name(), "queueId", queueId, "topic", topic);
    }

    /** From a row for each queue id of the request's topic. */
    static Object of(final Request request, final Map<Integer, ?> rows)
    {
        final Map<Object, Object> table = new LinkedHashMap<>();
        rows.forEach((queueId, row) -> table.put(key(request, request.command().text("topic"), queueId), row));

        return table;
    }
}
