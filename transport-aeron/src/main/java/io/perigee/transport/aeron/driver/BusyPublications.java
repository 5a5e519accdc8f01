package io.perigee.transport.aeron.driver;

import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

import static io.perigee.transport.aeron.driver.QuietStreams.QUIET_LENGTH;
import static io.perigee.transport.aeron.driver.ShortSteps.PAUSE_NS;

/**
 * A short step for Aeron's conductor, whose whole step visits each publication in shared memory. The short one only
 * moves the limits of flow control, and leaves out the publications that have barely moved. So with many of them, whole
 * steps can be rare. Belongs to the conductor's thread.
 */
final class BusyPublications
{
    static final int MANY_STREAMS = 64;

    private final Agent conductor;
    private final ArrayList<Object> busy = new ArrayList<>();
    /** Aeron's own list. Empty if its conductor is not as expected. */
    private List<?> all = List.of();
    private Field listField;
    private MethodHandle moveLimits;
    private MethodHandle positionOf;
    /** By the index in that list. After a removal, one publication can be mistaken until the next whole step. */
    private long[] positions = {};
    /** By the same index: the last whole step before which it had moved. */
    private long[] movedNs = {};
    private long wholeStepNs;

    BusyPublications(final Agent conductor, final long nowNs)
    {
        this(conductor, nowNs, AeronMember.IPC_PUBLICATIONS::field);
    }

    BusyPublications(final Agent conductor, final long nowNs, final Callable<Field> listLookup)
    {
        this.conductor = conductor;
        wholeStepNs = nowNs;
        try
        {
            listField = listLookup.call();
            moveLimits = MethodHandles.lookup().unreflect(AeronMember.TRACK_STREAM_POSITIONS.method())
                .bindTo(conductor).asType(MethodType.methodType(int.class, int.class, long.class));
            positionOf = MethodHandles.lookup().unreflect(AeronMember.CONSUMER_POSITION.method())
                .asType(MethodType.methodType(long.class, Object.class));
            final ArrayList<?> list = (ArrayList<?>)listField.get(conductor);
            // The field is final, and a JVM can be told to refuse such a write.
            listField.set(conductor, list);
            all = list;
        }
        catch (final Exception ignore)
        {
            // With such a JVM or another version of Aeron, all steps are whole ones.
        }
    }

    /** Whether short steps are worth it. */
    boolean areMany()
    {
        return all.size() >= MANY_STREAMS;
    }

    boolean isWholeStepDue(final long nowNs)
    {
        return nowNs - wholeStepNs >= intervalNs();
    }

    /** Select those that have moved within an interval. After an event, whole steps follow each other sooner. */
    void onWholeStep(final long nowNs)
    {
        wholeStepNs = nowNs;
        busy.clear();
        if (!areMany())
        {
            return;
        }

        if (positions.length < all.size())
        {
            positions = Arrays.copyOf(positions, 2 * all.size());
            movedNs = new long[positions.length];
            Arrays.fill(movedNs, nowNs - intervalNs());
            busy.ensureCapacity(positions.length);
        }
        for (int i = 0; i < all.size(); i++)
        {
            final long position = position(all.get(i));
            movedNs[i] = Math.abs(position - positions[i]) >= QUIET_LENGTH ? nowNs : movedNs[i];
            if (nowNs - movedNs[i] < intervalNs())
            {
                busy.add(all.get(i));
            }
            positions[i] = position;
        }
    }

    /** It also does the conductor's work for all streams over UDP, but takes no command and checks no timer. */
    int shortStep(final long nowNs) throws IllegalAccessException
    {
        listField.set(conductor, busy);
        try
        {
            return (int)moveLimits.invokeExact(0, nowNs);
        }
        catch (final Throwable failure)
        {
            LangUtil.rethrowUnchecked(failure);
            return 0;
        }
        finally
        {
            listField.set(conductor, all);
        }
    }

    private long intervalNs()
    {
        return all.size() * PAUSE_NS;
    }

    private long position(final Object publication)
    {
        try
        {
            return (long)positionOf.invokeExact(publication);
        }
        catch (final Throwable failure)
        {
            LangUtil.rethrowUnchecked(failure);
            return 0;
        }
    }
}
