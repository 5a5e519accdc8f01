package io.perigee.api;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The entries that scripts and settings files depend on: verbs, flags, arguments, exit codes and settings.
 */
final class CommandApi
{
    private static final Set<String> SETTING_TABLES = Set.of("KnownSettings", "FormerSettings");
    private static final Pattern VARIABLE = Pattern.compile("PERIGEE_[A-Z_]+");

    private final Api api;
    private final Product product;
    private final Map<String, CommandSpec> verbs = new TreeMap<>();

    CommandApi(final Api api, final Product product) throws ReflectiveOperationException
    {
        this.api = api;
        this.product = product;

        final Class<?> signal = product.type("server.terminal.ShutdownSignal");
        final Object terminal = product.type("server.terminal.Terminal")
            .getConstructor(InputStream.class, PrintStream.class, PrintStream.class, signal)
            .newInstance(InputStream.nullInputStream(), System.out, System.err, signal.getConstructor().newInstance());
        final Object errors = product.type("server.terminal.UserErrors")
            .getConstructor(terminal.getClass(), String[].class).newInstance(terminal, new String[0]);
        findVerbs("perigee",
            (CommandLine)Product.call(product.type("server.command.PerigeeCommand"), "commandLine", terminal, errors));
        findVerbs("perigee perf", (CommandLine)Product.call(product.type("perf.PerfCommand"), "newCommandLine"));
    }

    /** By the words that a user types; hidden verbs and aliases included. */
    Map<String, CommandSpec> verbs()
    {
        return verbs;
    }

    void add() throws IOException, ReflectiveOperationException
    {
        verbs.forEach(this::addVerb);
        addExitCodes();
        for (final Class<?> type : product.classes())
        {
            if (SETTING_TABLES.contains(type.getSimpleName()))
            {
                ((Collection<?>)Product.call(type, "names")).forEach((name) -> api.offer("setting " + name));
            }
        }
        VARIABLE.matcher(product.launcher()).results().forEach((found) -> api.offer("variable " + found.group()));
    }

    private void findVerbs(final String words, final CommandLine command)
    {
        verbs.put(words, command.getCommandSpec());
        command.getSubcommands().forEach((word, subcommand) -> findVerbs(words + " " + word, subcommand));
    }

    private void addVerb(final String words, final CommandSpec verb)
    {
        final String entry = "verb " + words;
        api.offer(entry);
        for (final OptionSpec option : verb.options())
        {
            for (final String name : option.names())
            {
                addFlag("flag " + words + " " + name, option);
            }
            if (option.required() && null == option.group())
            {
                api.require(entry, option.longestName());
            }
        }
        for (final PositionalParamSpec argument : verb.positionalParameters())
        {
            final String what = "argument " + (argument.index().min() + 1);
            api.offer(entry + " takes " + what);
            if (argument.isMultiValue())
            {
                api.offer(entry + " takes " + what + " and more");
            }
            if (argument.arity().min() > 0)
            {
                api.require(entry, what);
            }
        }
    }

    private void addFlag(final String entry, final OptionSpec option)
    {
        if (0 == option.arity().min())
        {
            api.offer(entry);
        }
        if (option.arity().max() > 0)
        {
            api.offer(entry + " VALUE");
            if (option.isMultiValue())
            {
                api.offer(entry + " VALUE, repeated");
            }
            if (null != option.completionCandidates())
            {
                option.completionCandidates().forEach(
                    (choice) -> api.offer(entry + " " + choice.toLowerCase(Locale.ROOT)));
            }
        }
    }

    private void addExitCodes() throws ReflectiveOperationException
    {
        final Class<?> exitCodes = product.type("server.terminal.ExitCode");
        for (final Field code : exitCodes.getFields())
        {
            api.offer("exit " + Product.valueOf(code) + " means " + code.getName());
        }
        for (final Object error : product.type("protocol.ErrorCode").getEnumConstants())
        {
            api.offer("exit " + Product.call(exitCodes, "of", error) + " after " + Product.call(error, "label") + " " +
                error);
        }
        for (final Object verdict : product.type("perf.gate.Verdict").getEnumConstants())
        {
            api.offer("exit " + Product.call(verdict, "exitCode") + " of perigee perf gate means " + verdict);
        }
        verbs.forEach((words, verb) ->
        {
            if (words.startsWith("perigee perf "))
            {
                api.offer("exit " + verb.exitCodeOnInvalidInput() + " of " + words + " means USAGE");
                api.offer("exit " + verb.exitCodeOnExecutionException() + " of " + words + " means FAILED");
            }
        });
    }
}
