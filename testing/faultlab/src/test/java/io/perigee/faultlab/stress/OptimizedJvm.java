package io.perigee.faultlab.stress;

import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs each test method in a JVM of its own, whose only compiler is the optimizing one. That compiler takes Perigee's
 * methods after a few hundred calls, and orders their instructions at random where the memory model allows it. An
 * exception in any thread fails the test. The methods around a test, such as {@code BeforeEach}, do not run there.
 */
public final class OptimizedJvm implements InvocationInterceptor
{
    static final List<String> FLAGS = List.of("-XX:-TieredCompilation", "-XX:+UnlockDiagnosticVMOptions",
        "-XX:+StressLCM", "-XX:+StressGCM", "-XX:+UseSerialGC", "-XX:-UsePerfData");
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final List<String> OWN_FLAGS = List.of("-ea", "-Xmx256m", "-XX:CompileCommand=quiet",
        "-XX:CompileCommand=CompileThresholdScaling,io.perigee.*::*,0.03", "-Dtest.long=" + Rounds.IS_LONG);

    @Override
    public void interceptTestMethod(
        final Invocation<Void> invocation,
        final ReflectiveInvocationContext<Method> test,
        final ExtensionContext context)
    {
        invocation.skip();
        final Shell.Result child = Shell.execute(JavaCommand.of(
            Stream.concat(FLAGS.stream(), OWN_FLAGS.stream()).toList(), Main.class.getName(),
            List.of(test.getTargetClass().getName(), test.getExecutable().getName())), TIMEOUT);

        assertEquals(0, child.exitCode(), child.output());
    }

    /** The arguments are the class and the method. */
    public static final class Main
    {
        public static void main(final String[] args) throws ReflectiveOperationException
        {
            Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
            {
                (failure instanceof InvocationTargetException ? failure.getCause() : failure).printStackTrace();
                System.exit(1);
            });
            final Constructor<?> constructor = Class.forName(args[0]).getDeclaredConstructor();
            final Method method = constructor.getDeclaringClass().getDeclaredMethod(args[1]);
            constructor.setAccessible(true);
            method.setAccessible(true);

            method.invoke(constructor.newInstance());
            System.exit(0);
        }
    }
}
