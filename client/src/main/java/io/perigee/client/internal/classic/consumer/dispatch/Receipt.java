package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.journal.record.RecordView;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The state of a received message whose queue may be reread for added keys. It outlives the message, without its body.
 * The I/O thread and the application race for a waiting message: it is either recalled or handed out.
 */
public final class Receipt
{
    private enum State
    {
        WAITING, HANDED_OUT, RECALLED
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final long position;
    private final long term;
    private volatile boolean isDone;

    public Receipt(final RecordView message)
    {
        position = message.position();
        term = message.term();
    }

    /** After a crash of the broker, another message may have the same queue offset. */
    public boolean isOf(final RecordView message)
    {
        return position == message.position() && term == message.term();
    }

    /** Keep the message from the application. Returns false if it is too late for that. */
    public boolean tryRecall()
    {
        return State.HANDED_OUT != state.compareAndExchange(State.WAITING, State.RECALLED);
    }

    public boolean isRecalled()
    {
        return State.RECALLED == state.get();
    }

    public boolean isHandedOut()
    {
        return State.HANDED_OUT == state.get();
    }

    public boolean isDone()
    {
        return isDone;
    }

    public void done()
    {
        isDone = true;
    }

    boolean tryHandOut()
    {
        return State.RECALLED != state.compareAndExchange(State.WAITING, State.HANDED_OUT);
    }
}
