package io.perigee.client.internal.lowlatency.transaction;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.ConnectionHandler;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.protocol.access.Right;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Has a connection of its own, and writes what is unanswered again in its next session. */
public final class DefaultTransactionSession implements TransactionSession, ConnectionHandler
{
    private static final int FRAME_LIMIT = 64;

    private final NanoClock clock;
    private final Connection connection;
    private final BrokerSession session;
    private final TransactionProxy requests;
    private final PendingEnds ends;
    private final PendingChecks checks;
    private final String denial;
    private long nowNs;

    public DefaultTransactionSession(
        final ClientContext context, final String brokerName, final String group, final Listener listener)
    {
        clock = context.nanoClock();
        connection = new Connection(context, "", brokerName, Connection.MASTER, this);
        session = connection.session();
        requests = new TransactionProxy(session, connection.namespace(), group);
        denial = connection.needs(Right.GROUPS, group);
        final Calls calls = connection.calls();
        ends = new PendingEnds(listener, calls.bind(
            (asker, answer) -> check(asker.onAnswer(answer.transaction().transactionId(), answer.status(), nowNs))));
        checks = new PendingChecks(
            listener, connection.namespace(), calls.bind(this::onChecks), calls.bind(this::onPart));
    }

    @Override
    public void end(final long id, final boolean isCommit)
    {
        ends.add(id, isCommit);
    }

    @Override
    public void leaveOpen(final long id)
    {
        if (isConnected())
        {
            checks.leaveOpen(id);
        }
    }

    @Override
    public int poll()
    {
        nowNs = clock.nanoTime();
        final int workCount = connection.poll(nowNs, FRAME_LIMIT) + (isConnected() ? checks.handOut(clock) : 0);

        return isConnected() ? workCount + ends.send(requests, nowNs) + checks.send(requests, nowNs) : workCount;
    }

    @Override
    public int pendingEnds()
    {
        return ends.size();
    }

    @Override
    public boolean isExpecting()
    {
        return isConnected() && (ends.size() > 0 || checks.isReading());
    }

    @Override
    public boolean isConnected()
    {
        return session.isOpen();
    }

    @Override
    public BrokerInfo broker()
    {
        return connection.broker();
    }

    @Override
    public ErrorCode fault()
    {
        return connection.fault();
    }

    @Override
    public String explanation()
    {
        return connection.explanation();
    }

    @Override
    public void close()
    {
        connection.close();
        checks.close();
        ends.abandon(ErrorCode.OUTCOME_UNKNOWN);
    }

    @Override
    public void onSessionOpen()
    {
        checks.onSessionOpen(nowNs);
        connection.clearFailures();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        ends.onSessionEnded();
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return connection.calls().onFrame(templateId, buffer, offset);
    }

    private void onChecks(final PendingChecks asker, final Answer answer)
    {
        asker.onChecks(answer.transactions(), nowNs);
        final boolean isDenied = ErrorCode.ACCESS_DENIED == answer.status();
        connection.fault(isDenied ? ErrorCode.ACCESS_DENIED : ErrorCode.OK, isDenied ? denial : "");
    }

    private void onPart(final PendingChecks.Check read, final Answer answer)
    {
        check(checks.onPart(read, answer.transaction(), nowNs));
    }

    private void check(final boolean isValid)
    {
        if (!isValid)
        {
            session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + TransactionReplyDecoder.TEMPLATE_ID);
        }
    }
}
