package io.perigee.testkit;

import java.util.Arrays;

/** A failure that the kit has detected. Its message has the cause, the fix and the code. */
public final class TestkitError extends AssertionError
{
    private static final long serialVersionUID = 1L;
    private static final String LIBRARY_CLASS = "(java|jdk|sun|org.agrona)\\..*|io.perigee.testkit.[^.]*|" +
        "io.perigee.(broker|client|journal|nameserver|pipeline|platform|protocol|raft|settings|sim|transport)\\..*";

    /** The kinds of failures. */
    public enum Code
    {
        /** The JVM was started without {@code --add-opens}. */
        JVM_FLAG_MISSING,
        /** A topic, a setting or the number of seeds is not valid. */
        SETUP_INVALID,
        /** A client was still running at the end of the test. */
        CLIENT_LEAKED,
        /** The test or a listener has kept the simulation from running. */
        THREAD_BLOCKED,
        /** A simulated cluster or one of its clients was used by another thread, or after its end. */
        WRONG_THREAD,
        /** An awaited condition did not hold in time. */
        NEVER_HAPPENED,
        /** A broker has failed. */
        BROKER_FAILED
    }

    private final Code code;

    TestkitError(final Code code, final String problem, final String fix)
    {
        this(code, problem, fix, null);
    }

    TestkitError(final Code code, final String problem, final String fix, final Throwable cause)
    {
        super(problem + ": " + fix + " (" + code + ")", cause);
        this.code = code;
    }

    /** The kind of this failure. */
    public Code code()
    {
        return code;
    }

    /** The innermost frame of a stack that belongs neither to the JDK nor to Perigee. */
    static String callerIn(final StackTraceElement[] stack)
    {
        for (final StackTraceElement frame : stack)
        {
            if (!frame.getClassName().matches(LIBRARY_CLASS))
            {
                // Without the name of the class loader, which only the stacks of other threads have.
                return frame.toString().substring(frame.toString().indexOf(frame.getClassName()));
            }
        }

        return "an unknown place";
    }

    /** The same for the outermost wait, without the events that run in it. */
    static String outerCallerIn(final StackTraceElement[] stack)
    {
        int start = 0;
        for (int i = 0; i < stack.length; i++)
        {
            start = VirtualTime.class.getName().equals(stack[i].getClassName()) ? i : start;
        }

        return callerIn(Arrays.copyOfRange(stack, start, stack.length));
    }
}
