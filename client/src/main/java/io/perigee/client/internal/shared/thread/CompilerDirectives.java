package io.perigee.client.internal.shared.thread;

import javax.management.ObjectName;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives HotSpot the directives of the resource beside this class, as {@code jcmd Compiler.directives_add} does. They
 * divide the client's code into small units of compilation, so that a warm-up of a few seconds completes them.
 */
final class CompilerDirectives
{
    static final String RESOURCE = "compiler-directives";

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static boolean isAttempted;

    private CompilerDirectives()
    {
    }

    /** Only the first call has an effect. Without the directives, a warm-up leaves the compiler more to do. */
    static synchronized void addOnce()
    {
        if (!isAttempted)
        {
            isAttempted = true;
            try
            {
                LOGGER.log(System.Logger.Level.DEBUG, add());
            }
            catch (final Exception | LinkageError ex)
            {
                LOGGER.log(System.Logger.Level.INFO, "The warm-up runs without its compiler directives: " + ex);
            }
        }
    }

    /** Returns the answer of the JVM. */
    static String add() throws Exception
    {
        final Path file = Files.createTempFile("perigee-", ".json");
        try (InputStream directives = CompilerDirectives.class.getResourceAsStream(RESOURCE))
        {
            Files.write(file, directives.readAllBytes());
            return (String)ManagementFactory.getPlatformMBeanServer().invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"), "compilerDirectivesAdd",
                new Object[] {new String[] {'"' + file.toString() + '"'}}, new String[] {String[].class.getName()});
        }
        finally
        {
            Files.delete(file);
        }
    }
}
