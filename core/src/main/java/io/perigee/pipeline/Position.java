package io.perigee.pipeline;

import org.agrona.concurrent.status.AtomicCounter;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The progress of one agent in the log: an absolute byte position with one writer and any number of readers. A counter
 * mirrors it for tools outside the process.
 */
public final class Position extends PositionRightPadding
{
    private static final VarHandle VALUE;

    static
    {
        try
        {
            VALUE = MethodHandles.lookup().findVarHandle(PositionValue.class, "value", long.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private final AtomicCounter counter;
    private long stepMask;
    private Runnable onStep;

    /**
     * Create a position at 0.
     *
     * @param counter that mirrors it.
     */
    public Position(final AtomicCounter counter)
    {
        this.counter = counter;
    }

    /**
     * Have the writer run an action whenever it has passed a multiple of a length. Call it before the agents start.
     *
     * @param stepLength a power of two.
     */
    public void onEach(final long stepLength, final Runnable action)
    {
        stepMask = -stepLength;
        onStep = action;
    }

    /**
     * Read the position with acquire semantics. Any thread.
     *
     * @return absolute log position in bytes.
     */
    public long get()
    {
        return (long)VALUE.getAcquire(this);
    }

    /**
     * Publish a new position with release semantics. Called by the owning agent only.
     *
     * @param position absolute log position in bytes.
     * @throws IllegalStateException if it is before the last one.
     */
    public void set(final long position)
    {
        if (position < value)
        {
            throw new IllegalStateException("a position cannot go back from " + value + " to " + position);
        }
        reset(position);
    }

    /** The same at a start or at a cut of the log, where it may go back. */
    public void reset(final long position)
    {
        final boolean isStep = 0 != ((position ^ value) & stepMask);
        VALUE.setRelease(this, position);
        counter.setRelease(position);
        if (isStep)
        {
            onStep.run();
        }
    }
}

/**
 * Padding before the value, against false sharing.
 */
abstract class PositionLeftPadding
{
    byte p000, p001, p002, p003, p004, p005, p006, p007, p008, p009, p010, p011, p012, p013, p014, p015;
    byte p016, p017, p018, p019, p020, p021, p022, p023, p024, p025, p026, p027, p028, p029, p030, p031;
    byte p032, p033, p034, p035, p036, p037, p038, p039, p040, p041, p042, p043, p044, p045, p046, p047;
    byte p048, p049, p050, p051, p052, p053, p054, p055, p056, p057, p058, p059, p060, p061, p062, p063;
}

/**
 * The value.
 */
abstract class PositionValue extends PositionLeftPadding
{
    long value;
}

/**
 * Padding after the value, against false sharing.
 */
abstract class PositionRightPadding extends PositionValue
{
    byte p100, p101, p102, p103, p104, p105, p106, p107, p108, p109, p110, p111, p112, p113, p114, p115;
    byte p116, p117, p118, p119, p120, p121, p122, p123, p124, p125, p126, p127, p128, p129, p130, p131;
    byte p132, p133, p134, p135, p136, p137, p138, p139, p140, p141, p142, p143, p144, p145, p146, p147;
    byte p148, p149, p150, p151, p152, p153, p154, p155, p156, p157, p158, p159, p160, p161, p162, p163;
}
