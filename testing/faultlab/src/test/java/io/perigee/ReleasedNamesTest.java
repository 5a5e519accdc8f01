package io.perigee;

import com.tngtech.archunit.core.domain.JavaField;
import io.perigee.perf.PerfCommand;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.PerigeeCommand;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.terminal.UserErrors;
import io.perigee.settings.Setting;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Each name that the manual of version 0.6 shows exists. */
abstract class ReleasedNamesTest
{
    private static final Path NAMES = Path.of("src/test/resources/released/0.6-names.txt");
    private static final Path REFERENCE = Path.of("../../docs/reference");

    /** Today's names, by the text before the colon of a line. */
    private final Map<String, Set<String>> current = new HashMap<>();

    @Test
    void shouldHaveEachNameOfTheManual() throws Exception
    {
        addCommands();
        current.put("setting", settings());
        current.put("metric", metrics());
        current.put("error", Stream.of(ErrorCode.values()).map((code) -> code.label() + "=" + code).collect(toSet()));

        final List<String> missing = new ArrayList<>();
        for (final String line : Files.readAllLines(NAMES).stream().filter((text) -> !text.startsWith("#")).toList())
        {
            final String[] parts = line.split(": ?", -1);
            final Set<String> names = parts[0].startsWith("java ") ? members(parts[0]) : current.get(parts[0]);
            if (null == names)
            {
                missing.add(parts[0]);
            }
            else
            {
                Stream.of(parts[1].split(" ")).filter((name) -> !name.isEmpty() && !names.contains(name))
                    .forEach((name) -> missing.add(parts[0] + ": " + name));
            }
        }
        assertEquals(List.of(), missing);
    }

    /** The members that an application can use or override; null if the type is missing or not public. */
    private static Set<String> members(final String owner)
    {
        final String name = owner.replace("java ", "io.perigee.");
        final Class<?> type = ProductionCode.ALL.contain(name) ? ProductionCode.ALL.get(name).reflect() : null;
        if (null == type || !Modifier.isPublic(type.getModifiers()))
        {
            return null;
        }
        final Stream<Method> overridable = Stream.of(type.getDeclaredMethods())
            .filter((method) -> Modifier.isProtected(method.getModifiers()));
        return Stream.of(Stream.of(type.getMethods()), Stream.of(type.getFields()), overridable)
            .flatMap((members) -> members.map(Member::getName)).collect(toSet());
    }

    private void addCommands() throws ReflectiveOperationException
    {
        final Terminal terminal =
            new Terminal(InputStream.nullInputStream(), System.out, System.err, new ShutdownSignal());
        final Method perigee = PerigeeCommand.class.getDeclaredMethod("commandLine", Terminal.class, UserErrors.class);
        final Method perf = PerfCommand.class.getDeclaredMethod("newCommandLine");
        perigee.setAccessible(true);
        perf.setAccessible(true);
        addCommand("command perigee", (CommandLine)perigee.invoke(null, terminal, new UserErrors(terminal)));
        addCommand("command perigee perf", (CommandLine)perf.invoke(null));
    }

    private void addCommand(final String words, final CommandLine command)
    {
        current.put(words, command.getCommandSpec().optionsMap().keySet());
        command.getSubcommands().forEach((word, subcommand) -> addCommand(words + " " + word, subcommand));
    }

    private static Set<String> settings() throws IllegalAccessException
    {
        final Set<String> names = new HashSet<>();
        for (final JavaField field : ProductionCode.ALL.stream().flatMap((type) -> type.getFields().stream())
            .filter((field) -> field.getRawType().isEquivalentTo(Setting.class)).toList())
        {
            if (Modifier.isStatic(field.reflect().getModifiers()) && field.reflect().trySetAccessible())
            {
                names.add(((Setting<?>)field.reflect().get(null)).name());
            }
        }
        return names;
    }

    /** The tests of the servers hold that these pages list the metrics that are served. */
    private static Set<String> metrics() throws IOException
    {
        final Set<String> words = new HashSet<>();
        for (final String page : List.of("metrics.md", "gateway.md", "relay.md"))
        {
            words.addAll(List.of(Files.readString(REFERENCE.resolve(page)).split("\\W+")));
        }
        return words;
    }
}
