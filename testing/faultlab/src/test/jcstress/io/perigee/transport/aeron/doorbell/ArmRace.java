package io.perigee.transport.aeron.doorbell;

import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.channels.SocketChannel;

/** A client publishes work with a fence and reads the broker's flag, while the broker sets it and checks for work. */
@JCStressTest
@Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "The broker sleeps, and the client does not ring.")
@Outcome(expect = Expect.ACCEPTABLE, desc = "The broker has seen the work, or the client rings.")
@State
public class ArmRace
{
    private static final int SLOT = 1;
    private static final SocketChannel UNCONNECTED = openChannel();

    private final UnsafeBuffer flags = new UnsafeBuffer(new byte[2 * Wire.SLOT_LENGTH]);
    private final SilentDoorbell doorbell = new SilentDoorbell();
    private volatile boolean hasWork;

    public ArmRace()
    {
        final Wire wire = Wire.accepted(UNCONNECTED, flags, SLOT);
        try
        {
            // A handshake for each sample would take too long.
            final Field isReady = Wire.class.getDeclaredField("isReady");
            isReady.setAccessible(true);
            isReady.setBoolean(wire, true);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
        doorbell.add(wire);
    }

    @Actor
    public void publish(final ZZ_Result result)
    {
        hasWork = true;
        result.r1 = 1 == flags.getIntVolatile(SLOT * Wire.SLOT_LENGTH);
    }

    @Actor
    public void arm(final ZZ_Result result)
    {
        doorbell.tryArm();
        result.r2 = hasWork;
    }

    private static SocketChannel openChannel()
    {
        try
        {
            return SocketChannel.open();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
