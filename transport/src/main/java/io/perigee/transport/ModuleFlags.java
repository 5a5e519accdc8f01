package io.perigee.transport;

import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * The flag that every JVM with off-heap buffers needs. Without it the first buffer fails in a static initialiser, with
 * an obscure message. So the entry points for users check it before they create a buffer.
 */
public final class ModuleFlags
{
    /** Option that a command line must contain. */
    public static final String ADD_OPENS = "--add-opens java.base/jdk.internal.misc=ALL-UNNAMED";
    private static final String PACKAGE = "jdk.internal.misc";
    /** The module that uses the package; it has a name on the module path. */
    private static final Module AGRONA = DirectBuffer.class.getModule();

    private ModuleFlags()
    {
    }

    /**
     * Check that off-heap buffers will work.
     *
     * @throws TransportException with {@link ErrorCode#MODULE_NOT_OPEN} and the missing flag.
     */
    public static void check()
    {
        check(isOpen());
    }

    /**
     * Whether this JVM was started with the flag.
     *
     * @return true if off-heap buffers will work.
     */
    public static boolean isOpen()
    {
        return Object.class.getModule().isOpen(PACKAGE, AGRONA);
    }

    static void check(final boolean isOpen)
    {
        if (!isOpen)
        {
            final String flag = AGRONA.isNamed() ? ADD_OPENS.replace("ALL-UNNAMED", AGRONA.getName()) : ADD_OPENS;
            throw new TransportException(
                ErrorCode.MODULE_NOT_OPEN, "Perigee needs the JVM flag " + flag + " on the command line.");
        }
    }
}
