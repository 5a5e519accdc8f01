package io.perigee.process;

import java.util.function.BooleanSupplier;

/**
 * The signal that ends this process. Commands check it, close their resources and return; nothing new is started.
 */
public final class Shutdown
{
    private static volatile BooleanSupplier signal = () -> false;

    private Shutdown()
    {
    }

    public static void follow(final BooleanSupplier isSignalled)
    {
        signal = isSignalled;
    }

    public static boolean isRequested()
    {
        return signal.getAsBoolean();
    }

    /**
     * Give up if this process is ending.
     *
     * @throws RunException after the first signal.
     */
    public static void check()
    {
        if (isRequested())
        {
            throw new RunException("interrupted");
        }
    }
}
