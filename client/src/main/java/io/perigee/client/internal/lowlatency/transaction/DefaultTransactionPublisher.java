package io.perigee.client.internal.lowlatency.transaction;

import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.PairedPublisher;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.ViewLender;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

import java.time.Duration;

/** An idempotent publisher for the half messages, and a {@link TransactionSession} at its broker. */
public final class DefaultTransactionPublisher
    extends PairedPublisher implements TransactionPublisher, TransactionSession.Listener
{
    private final ViewLender views = new ViewLender();
    private final String group;
    private final TransactionHandler handler;
    private final boolean ignoresEnds;
    /** Null until the publisher has connected. */
    private TransactionSession session;
    private Throwable handlerFailure;
    private boolean hasClosedSessions;
    /** Since the last wait that has seen all answers. */
    private boolean hasFailed;
    /** Failed commits and rollbacks that neither the handler nor such a wait has reported. */
    private long unreportedCount;
    private ErrorCode unreportedCode = ErrorCode.OK;

    public DefaultTransactionPublisher(
        final ClientContext context,
        final Publisher publisher,
        final String group,
        final TransactionHandler handler,
        final FaultReporter reporter)
    {
        super(context, publisher);
        this.group = Namespace.of(context).qualify(group);
        this.handler = handler;
        this.ignoresEnds = FaultReporter.ignores(TransactionHandler.class, handler, "onEnded");
        guard.sender(this);
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
        {
            for (int i = 0; i < count; i++)
            {
                onAck(sequence + i, ErrorCode.of(status), queueOffset + i);
            }
        });
        guard.reporter(reporter.sample(this::fault, this::faultDetail));
    }

    @Override
    public long prepare(final int queueId, final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(queueId, buffer, offset, length);
    }

    @Override
    public long prepare(final OutgoingMessage message)
    {
        return offer(message);
    }

    @Override
    protected long send(final OutgoingMessage message)
    {
        if (Delay.NONE != message.delayKind())
        {
            throw new IllegalArgumentException("a message in a transaction cannot be delayed");
        }
        if (null == session && publisher.isConnected() || null != session && roomForChecks() <= 0)
        {
            return isClosed() ? Publisher.CLOSED : Publisher.BACK_PRESSURED;
        }

        final int propertiesLength = message.propertiesLength();
        try
        {
            return publisher.offer(message.property(HalfSend.GROUP, group).isHalf(true));
        }
        finally
        {
            message.isHalf(false).truncateProperties(propertiesLength);
        }
    }

    @Override
    public boolean commit(final long transactionId)
    {
        return end(transactionId, true);
    }

    @Override
    public boolean rollback(final long transactionId)
    {
        return end(transactionId, false);
    }

    @Override
    public int poll()
    {
        final long outer = guard.enter();
        try
        {
            if (publisher.isClosed())
            {
                closeNow();
                return 0;
            }
            guard.reporter().poll();

            int workCount = publisher.poll();
            if (null == session && publisher.isConnected())
            {
                session = new DefaultTransactionSession(context, publisher.broker().name(), group, this);
            }
            workCount += null == session ? 0 : session.poll();
            rethrowFailure();

            return workCount;
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public int inFlight()
    {
        return publisher.inFlight() + (null == session ? 0 : session.pendingEnds());
    }

    @Override
    protected boolean isCompanionConnected()
    {
        return null != session && session.isConnected() && ErrorCode.OK == session.fault();
    }

    @Override
    protected ErrorCode companionFault()
    {
        return null == session ? ErrorCode.OK : session.fault();
    }

    @Override
    protected String companionFaultDetail()
    {
        return session.explanation();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        publisher.awaitConnected(timeout);
        while (!isConnected())
        {
            deadline.idle(poll());
            if (!isConnected())
            {
                deadline.check(fault(), null == session ? "" : session.explanation());
            }
        }
    }

    @Override
    public boolean awaitAnswers(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        while (inFlight() > 0 && !deadline.isOver())
        {
            deadline.idle(poll());
        }
        guard.reporter().flush();

        if (inFlight() > 0)
        {
            return false;
        }
        final boolean areStored = !hasFailed;
        hasFailed = false;
        unreportedCount = 0;
        return areStored;
    }

    @Override
    public int unanswered()
    {
        return inFlight();
    }

    @Override
    public int pollAnswers()
    {
        return poll();
    }

    @Override
    public void endSends()
    {
        closeNow();
    }

    @Override
    public PerigeeException unreported()
    {
        return SendDrain.failure(unreportedCode, unreportedCount, "commits and rollbacks of '" + group + "'");
    }

    @Override
    public void closeNow()
    {
        final long outer = guard.enter();
        try
        {
            if (!hasClosedSessions)
            {
                hasClosedSessions = true;
                publisher.closeNow();
                if (null != session)
                {
                    session.close();
                }
                guard.close();
                rethrowFailure();
            }
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public int roomForChecks()
    {
        return MAX_PENDING_ENDS / 2 - session.pendingEnds();
    }

    @Override
    public void onCheck(final TransactionInfo transaction, final RecordView message)
    {
        guard.beginCallback("onCheck");
        TransactionDecision decision = TransactionDecision.UNKNOWN;
        final RecordView view = views.lend(CompressedRecords.restoreOrKeep(message, guard, false));
        try
        {
            decision = handler.onCheck(transaction, view);
        }
        catch (final Throwable failure)
        {
            onHandlerFailure(failure);
        }
        views.expire();
        if (!decide(transaction.id(), decision))
        {
            session.leaveOpen(transaction.id());
        }
    }

    @Override
    public void onEnded(final long id, final boolean isCommit, final ErrorCode status)
    {
        hasFailed |= ErrorCode.OK != status;
        if (ErrorCode.OK != status && ignoresEnds)
        {
            unreportedCount++;
            unreportedCode = status;
        }
        if (ErrorCode.OK != status && guard.reporter().isNew(status, "onEnded") && ignoresEnds)
        {
            guard.reporter().log(status, (isCommit ? "the commit" : "the rollback") + " of transaction " + id);
        }
        guard.beginCallback("onEnded");
        try
        {
            handler.onEnded(id, isCommit, status);
        }
        catch (final Throwable failure)
        {
            onHandlerFailure(failure);
        }
    }

    private void onAck(final long sequence, final ErrorCode status, final long id)
    {
        hasFailed |= ErrorCode.OK != status;
        guard.beginCallback(ErrorCode.OK == status ? "onPrepared" : "onFailure");
        try
        {
            if (ErrorCode.OK == status)
            {
                decide(id, handler.onPrepared(sequence, id));
                return;
            }
            if (ErrorCode.SLAVE_NOT_AVAILABLE == status)
            {
                // It would be lost with the master, and so would the message of a local transaction.
                session.end(id, false);
            }
            handler.onFailure(sequence, status);
        }
        catch (final Throwable failure)
        {
            onHandlerFailure(failure);
        }
    }

    /** Returns false if the transaction stays open. */
    private boolean decide(final long id, final TransactionDecision decision)
    {
        final boolean isDecided = TransactionDecision.COMMIT == decision || TransactionDecision.ROLLBACK == decision;
        if (isDecided)
        {
            session.end(id, TransactionDecision.COMMIT == decision);
        }

        return isDecided;
    }

    private boolean end(final long id, final boolean isCommit)
    {
        final long outer = guard.enter();
        try
        {
            if (id < 1 || id > HalfSend.MAX_ID)
            {
                throw new IllegalArgumentException("no transaction has the id " + id);
            }
            final boolean hasRoom = null != session && !isClosed() && session.pendingEnds() < MAX_PENDING_ENDS;
            if (hasRoom)
            {
                session.end(id, isCommit);
            }

            return hasRoom;
        }
        finally
        {
            guard.leave(outer);
        }
    }

    /** The other answers of a poll must not be lost. */
    private void onHandlerFailure(final Throwable failure)
    {
        handlerFailure = null == handlerFailure ? failure : handlerFailure;
    }

    private void rethrowFailure()
    {
        final Throwable failure = handlerFailure;
        handlerFailure = null;
        if (null != failure)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }
}
