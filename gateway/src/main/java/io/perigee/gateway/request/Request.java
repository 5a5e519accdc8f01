package io.perigee.gateway.request;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.protocol.ErrorCode;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A command of a client that waits for its response. Until then it counts against the memory of its connection.
 */
public final class Request
{
    private final Loop loop;
    private final RemotingConnection connection;
    private final Command command;
    private final Broker broker;
    private final RefusalLog refusalLog;
    private final int bodyLengthBytes;
    private final long startNs;
    private BiConsumer<Request, Command> observer = (request, response) -> {};
    private RequestUser caller;
    private Runnable refund = () -> {};
    private Runnable bytesRefund = () -> {};
    private int heldBytes;
    private boolean isAnswered;

    Request(
        final Loop loop,
        final RemotingConnection connection,
        final Command command,
        final Broker broker,
        final RefusalLog refusalLog)
    {
        this.refusalLog = refusalLog;
        this.loop = loop;
        this.connection = connection;
        this.command = command;
        this.broker = broker;
        this.heldBytes = command.footprintBytes();
        this.bodyLengthBytes = command.body().length;
        this.startNs = loop.nowNs();
        connection.hold(heldBytes);
    }

    public Command command()
    {
        return command;
    }

    public RemotingConnection connection()
    {
        return connection;
    }

    /**
     * The broker of the port; null for the NameServer's.
     */
    public Broker broker()
    {
        return broker;
    }

    public RequestUser caller()
    {
        return caller;
    }

    /**
     * As received; the command drops its body after the dispatch.
     */
    public int bodyLengthBytes()
    {
        return bodyLengthBytes;
    }

    public long startNs()
    {
        return startNs;
    }

    /**
     * Whether the client would learn of a refusal.
     */
    public boolean awaitsResponse()
    {
        return !isAnswered && !command.isOneWay();
    }

    /**
     * Count the message against the user's quota until it is due, or until this request is refused.
     */
    public void chargeWaiting(final int delayKind, final long delay)
    {
        refund = caller.chargeWaiting(delayKind, delay);
    }

    /**
     * The same for its bytes. Returns the action that takes this charge back after a success.
     */
    public Runnable chargeWaitingBytes(final int delayKind, final long delay, final long payloadLength)
    {
        bytesRefund = caller.chargeWaitingBytes(delayKind, delay, payloadLength);
        return bytesRefund;
    }

    /**
     * Stop counting against the memory of the connection, for a request that waits within another limit.
     */
    public void detach()
    {
        connection.hold(-heldBytes);
        heldBytes = 0;
    }

    /**
     * End the request; further calls have no effect. A one-way request needs this too, but nothing is sent for it.
     */
    public void reply(final Command response)
    {
        if (!isAnswered)
        {
            isAnswered = true;
            detach();
            final Command safe = command.isOneWay() ? null : MisreadErrors.replace(command, response);
            if (null != safe)
            {
                connection.send(safe.answering(command));
            }
            else if (!command.isOneWay() && null != broker && broker.isAbsent())
            {
                // A timeout for each queue would keep a consumer from the other brokers. A reset ends the wait.
                loop.execute(connection::reset);
            }
            observer.accept(this, response);
        }
    }

    public void refuse(final int resultCode, final String remark)
    {
        if (!isAnswered)
        {
            refund.run();
            bytesRefund.run();
        }
        // A heartbeat has one response, but each of its groups can be refused.
        if (!isAnswered || RequestCode.HEART_BEAT == command.code())
        {
            logRefusal(resultCode, remark);
        }
        reply(Command.response(resultCode, remark));
    }

    /**
     * Log a refusal without a response, for a part of the request whose reason the response cannot carry.
     */
    public void logRefusal(final int resultCode, final String remark)
    {
        refusalLog.add(this, resultCode, remark);
    }

    public void refuse(final ErrorCode code, final String detail)
    {
        fail(Refusals.of(code, detail));
    }

    /**
     * Run a step of serving the request. An exception becomes the response.
     */
    public void attempt(final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final RuntimeException ex)
        {
            fail(ex);
        }
    }

    /**
     * Make a blocking call to the broker on a worker, and go on with its result. A failure becomes the response.
     */
    public <T> void admin(final Function<Admin, T> call, final Consumer<T> onResult)
    {
        broker.admin(caller.owner(), call, (result, failure) ->
        {
            if (null == failure)
            {
                attempt(() -> onResult.accept(result));
            }
            else
            {
                fail(failure);
            }
        });
    }

    public void fail(final RuntimeException failure)
    {
        if (failure instanceof final Refusal refusal)
        {
            refuse(refusal.code(), refusal.getMessage());
        }
        else if (failure instanceof final PerigeeException error)
        {
            fail(Refusals.of(error));
        }
        else
        {
            loop.onError(failure);
            refuse(ErrorCode.INTERNAL, "see the log of the gateway");
        }
    }

    /**
     * A copy whose responses are discarded.
     */
    public Request silentCopy()
    {
        final Request copy = new Request(loop, connection, command, broker, refusalLog);
        copy.caller = caller;
        copy.isAnswered = true;
        copy.detach();
        return copy;
    }

    void observe(final BiConsumer<Request, Command> newObserver)
    {
        observer = newObserver;
    }

    void authenticate(final Access access, final Broker withPolicy)
    {
        caller = access.authenticate(connection, command, withPolicy);
    }
}
