package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reports errors of a command, in its output format.
 */
public final class UserErrors
{
    /** Enum constants in messages of picocli; users type them in lower case. */
    private static final Pattern CONSTANTS = Pattern.compile("\\[[A-Z_, ]+]");

    private static final Pattern JSON_OPTION = Pattern.compile("\n(-o|--output)[=\n]?json\n");

    private final Terminal terminal;
    private final boolean isJson;
    private Set<String> options = Set.of();

    public UserErrors(final Terminal terminal, final String... args)
    {
        this.terminal = terminal;
        this.isJson = wantsJson(args);
    }

    /** Set the options of the verb that runs; hints name no others. */
    public void options(final Set<String> names)
    {
        options = names;
    }

    public int onFailure(final Throwable failure)
    {
        final CommandException translated = Failures.translate(failure).forOptions(options);
        terminal.report(translated, isJson);
        return translated.exitCode();
    }

    public int onUsage(final ParameterException failure)
    {
        final String command = failure.getCommandLine().getCommandSpec().qualifiedName();
        terminal.report(
            new CommandException(ErrorCode.COMMAND_INVALID, sentence(failure), "See '" + command + " --help'."),
            isJson);
        return ExitCode.USAGE;
    }

    /** What is wrong with a command line; for an unknown verb or option also the most similar one. */
    public static String sentence(final ParameterException failure)
    {
        if (failure instanceof UnmatchedArgumentException)
        {
            final UnmatchedArgumentException unmatched = (UnmatchedArgumentException)failure;
            final String first = unmatched.getUnmatched().isEmpty() ? "" : unmatched.getUnmatched().get(0);
            final boolean isOption = unmatched.isUnknownOption();
            final List<String> verbs = List.copyOf(failure.getCommandLine().getSubcommands().keySet());
            final String argument = verbs.isEmpty() ? "unexpected argument" : "unknown verb";
            final String what = isOption ? "unknown option" : argument;
            final String name = first.replaceFirst("=.*", "");
            final List<String> candidates = isOption ? longOptions(failure) : verbs;
            final String similar = isOption && !name.startsWith("--") ? null : SimilarNames.closest(name, candidates);
            return what + " '" + first + "'" + (null == similar ? "" : ".  Did you mean '" + similar + "'?");
        }

        final String message = Failures.firstLine(String.valueOf(failure.getMessage())).replaceFirst("^Error: ", "");
        final boolean isWord = message.length() > 1 && Character.isLowerCase(message.charAt(1));
        final String sentence =
            isWord ? message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1) : message;
        return CONSTANTS.matcher(sentence).replaceAll((match) -> match.group().toLowerCase(Locale.ROOT));
    }

    private static List<String> longOptions(final ParameterException failure)
    {
        return failure.getCommandLine().getCommandSpec().optionsMap().keySet().stream()
            .filter((name) -> name.startsWith("--")).toList();
    }

    /** Searches the raw arguments, because errors of invalid command lines have a format, too. */
    private static boolean wantsJson(final String... args)
    {
        final String typed = '\n' + String.join("\n", args).toLowerCase(Locale.ROOT) + '\n';
        return JSON_OPTION.matcher(typed).find();
    }
}
