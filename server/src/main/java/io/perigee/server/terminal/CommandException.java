package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A failure for the user: a code, one sentence, and a hint. The stack trace is not printed.
 */
public final class CommandException extends RuntimeException
{
    private static final long serialVersionUID = 1L;
    private static final Pattern OPTION = Pattern.compile("--[a-z-]+");

    private final ErrorCode code;
    private final String hint;

    public CommandException(final ErrorCode code, final String sentence)
    {
        this(code, sentence, hint(code), null);
    }

    public CommandException(final ErrorCode code, final String sentence, final Throwable cause)
    {
        this(code, sentence, hint(code), cause);
    }

    public CommandException(final ErrorCode code, final String sentence, final String hint)
    {
        this(code, sentence, hint, null);
    }

    public CommandException(final ErrorCode code, final String sentence, final String hint, final Throwable cause)
    {
        super(sentence, cause);
        this.code = code;
        this.hint = hint;
    }

    /** This failure of one broker, with that broker's name in the command of the usual hint. */
    public CommandException at(final String brokerName)
    {
        return code.hint().equals(hint) ?
            new CommandException(code, getMessage(), code.hint(brokerName), getCause()) : this;
    }

    public ErrorCode code()
    {
        return code;
    }

    /** What to do about it. */
    public String hint()
    {
        return hint;
    }

    public String json()
    {
        return new JsonText().beginObject().field("code", code.label()).field("message", getMessage())
            .field("hint", hint).endObject().toString();
    }

    /** This failure, with the general hint of its code if the usual one names an option that a verb lacks. */
    CommandException forOptions(final Set<String> options)
    {
        final Matcher option = OPTION.matcher(hint(code));
        return hint(code).equals(hint) && option.find() && !options.contains(option.group()) ?
            new CommandException(code, getMessage(), code.hint(), getCause()) : this;
    }

    /** Hints for the command line name its options. */
    private static String hint(final ErrorCode code)
    {
        return switch (code)
        {
            case NAMESERVER_UNREACHABLE ->
                "Start one with '" + Terminal.COMMAND + " dev', or name another with --nameserver HOST:PORT.\n" +
                    "If it runs, open or publish its port for UDP. For other hosts it must be started with --bind.";
            case DATA_DIRECTORY_IN_USE -> "Stop it, or choose another directory with --data.";
            case DATA_DIRECTORY_NOT_WRITABLE -> "Correct its permissions, or choose another directory with --data.";
            case SHARED_MEMORY_TOO_SMALL ->
                "Free or enlarge its file system, usually /dev/shm, or choose another directory with --aeron-dir.";
            case ADDRESS_IN_USE -> "Stop what uses it, or choose another with --port.";
            default -> code.hint();
        };
    }

    public int exitCode()
    {
        return ExitCode.of(code);
    }
}
