package io.perigee.gateway.pop;

import io.perigee.gateway.consume.Batch;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Filter;

import java.util.concurrent.TimeUnit;

/**
 * One pop of a client, and the messages that it has got. A notification waits in the same way, but takes none.
 */
final class Pop
{
    static final int ALL_QUEUES = -1;

    /** For a message that was just stored. */
    private static final long MIN_WAIT_MS = 200;
    /** For the broker's answers about a queue; below the 3 s after which clients give up. */
    private static final long BROKER_WAIT_MS = 2000;
    private static final long MAX_WAIT_MS = 120_000;
    private static final int MAX_ATTEMPT_ID_LENGTH = 255;

    final Request request;
    final Object owner;
    /** Null for a notification. */
    final Batch batch;
    final Filter filter;
    final int queueId;
    final long invisibleMs;
    final long deadlineNs;
    final long brokerDeadlineNs;
    final boolean isOrderly;
    /** Where a new group starts: at the first message, or else at the end. */
    final boolean startsAtFirst;
    /** The same in an orderly pop that its client repeats; empty for none. */
    final String attemptId;

    private boolean isNotified;

    Pop(final Request request, final Batch batch, final long invisibleMs, final long nowNs)
    {
        final Command command = request.command();
        this.request = request;
        this.batch = batch;
        this.invisibleMs = invisibleMs;
        owner = request.caller().owner();
        filter = Filter.of(command.text("expType", ""), command.text("exp", ""));
        queueId = Math.max(ALL_QUEUES, command.intValue("queueId"));
        deadlineNs = nowNs + TimeUnit.MILLISECONDS.toNanos(
            Math.max(MIN_WAIT_MS, Math.min(MAX_WAIT_MS, command.longValue("pollTime", 0))));
        brokerDeadlineNs = nowNs + TimeUnit.MILLISECONDS.toNanos(BROKER_WAIT_MS);
        isOrderly = command.isTrue("order");
        startsAtFirst = 0 == command.intValue("initMode", 0);
        attemptId = isOrderly ? command.text("attemptId", "") : "";
        if (attemptId.length() > MAX_ATTEMPT_ID_LENGTH)
        {
            throw Refusal.invalid("attemptId has more than " + MAX_ATTEMPT_ID_LENGTH + " characters");
        }
    }

    /** Add the fields from which the client builds the receipts. */
    static Command withReceipt(final Command response, final long popTimeMs, final long invisibleMs)
    {
        return response.with("popTime", popTimeMs).with("invisibleTime", invisibleMs).with("reviveQid", 0);
    }

    boolean isNotification()
    {
        return null == batch;
    }

    void notifyIf(final boolean hasMessage)
    {
        isNotified |= hasMessage;
    }

    boolean hasResult()
    {
        return isNotification() ? isNotified : !batch.isEmpty();
    }

    boolean hasRoom()
    {
        return isNotification() ? !isNotified : batch.hasRoom();
    }

    boolean repeats(final String earlierAttemptId)
    {
        return !attemptId.isEmpty() && attemptId.equals(earlierAttemptId);
    }

    void reply(final long popTimeMs, final long remainingCount)
    {
        if (isNotification())
        {
            request.reply(Command.success().with("hasMsg", isNotified).with("pollingFull", false));
            return;
        }
        final Command response =
            batch.isEmpty() ? Command.response(ResultCode.POLLING_TIMEOUT, "no new message") : batch.toResponse();
        request.reply(withReceipt(response, popTimeMs, invisibleMs).with("restNum", remainingCount));
    }
}
