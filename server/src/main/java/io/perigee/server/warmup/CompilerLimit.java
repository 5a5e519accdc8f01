package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.server.Compilation;
import io.perigee.server.PerigeeServerContext;

import javax.management.JMException;
import javax.management.ObjectName;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits the optimizing compiler of a Raft member's JVM to the code that runs for each record. All other code of a
 * member runs once for a datagram or a run, beside system calls that take far longer. That compiler would need half a
 * minute for it, start again after each new kind of event, and delay messages by milliseconds meanwhile.
 */
public final class CompilerLimit
{
    private static final List<String> OPTIMIZED = List.of(
        "java/util/zip/CRC32*.*",
        "io/perigee/journal/index/*.*",
        "io/perigee/journal/record/*.*",
        "io/perigee/journal/replica/RecordStream.*",
        "io/perigee/journal/queue/ConsumeQueue.*",
        "io/perigee/broker/request/Run*.*",
        "io/perigee/protocol/*.*",
        "org/agrona/*Buffer.*",
        "org/agrona/concurrent/UnsafeBuffer.*");
    /** Only that compiler avoids the allocation of their iterators. It needs none of the methods that they call. */
    private static final String ITERATING = "io/aeron/driver/media/*.pollTransports";

    /** With more, the compiler has cores of its own. */
    private static final int MAX_AUTO_CORES = 4;
    private static final AtomicBoolean IS_APPLIED = new AtomicBoolean();

    private CompilerLimit()
    {
    }

    /**
     * Apply the limit for the rest of the process, if the settings ask for it. A JVM that cannot do so compiles as
     * usual.
     *
     * @param cores that the process was started on.
     */
    public static void apply(final PerigeeServerContext context, final int cores)
    {
        if (isWanted(context, cores) && !IS_APPLIED.getAndSet(true))
        {
            try
            {
                final Path file = Files.createTempFile("perigee-directives-", ".json");
                try
                {
                    addDirectives(file);
                }
                finally
                {
                    Files.delete(file);
                }
            }
            catch (final IOException | JMException | LinkageError ignore)
            {
                // The server is only slower at first.
            }
        }
    }

    static boolean isWanted(final PerigeeServerContext context, final int cores)
    {
        final Compilation compilation = context.get(PerigeeServerContext.COMPILATION);

        return Compilation.AUTO != compilation ? Compilation.LIMITED == compilation :
            0 != context.get(BrokerContext.MEMBER_ID) && cores <= MAX_AUTO_CORES &&
            ThreadingMode.SHARED == context.get(BrokerContext.THREADING) &&
            IdleStrategyKind.SPIN != context.get(BrokerContext.IDLE_STRATEGY);
    }

    private static void addDirectives(final Path file) throws IOException, JMException
    {
        // The first directive that matches a method applies.
        Files.writeString(file, String.format(
            "[{match: [\"%s\"], c2: {Exclude: false}}, " +
            "{match: \"%s\", c2: {Exclude: false, inline: [\"+java/util/*.*\", \"-*.*\"]}}, " +
            "{match: \"*.*\", c2: {Exclude: true}}]", String.join("\", \"", OPTIMIZED), ITERATING));
        ManagementFactory.getPlatformMBeanServer().invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"), "compilerDirectivesAdd",
            new Object[] {new String[] {"\"" + file + "\""}}, new String[] {String[].class.getName()});
    }
}
