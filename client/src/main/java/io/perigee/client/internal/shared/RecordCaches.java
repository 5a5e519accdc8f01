package io.perigee.client.internal.shared;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * JDK 17 keeps the last record class whose generated methods were linked in static method handles, and with it the
 * class loader of an application that is undeployed. Linking these methods for a class of the JDK replaces it.
 */
public final class RecordCaches
{
    private RecordCaches()
    {
    }

    public static void clear()
    {
        if (ClassLoader.getSystemClassLoader() == RecordCaches.class.getClassLoader())
        {
            return;
        }
        for (final String method : List.of("equals", "hashCode", "toString"))
        {
            try
            {
                ObjectMethods.bootstrap(MethodHandles.lookup(), method, MethodHandle.class, String.class, "value",
                    MethodHandles.identity(String.class));
            }
            catch (final Throwable ignored)
            {
                // Later JDKs may reject a class that is no record; they hold the class only softly.
            }
        }
    }
}
