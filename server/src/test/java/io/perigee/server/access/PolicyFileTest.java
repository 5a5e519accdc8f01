package io.perigee.server.access;

import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PolicyFileTest
{
    private static final String TEXT = """
        # Comments can include ${ANY} text.
        quotas { sessions = 10, bytes-per-second = 1m }
        users.risk { read = ["orders", "prices-*"], write = ["alerts"], groups = ["risk-*"] }
        users.ops  { manage = ["*"], monitor = true, quotas.waiting = unlimited }
        revoked = ["0A:1B", "12e5", "0099"]
        """;
    private static final Policy POLICY = new Policy(Map.of(
        "risk", new UserRules(
        List.of("orders", "prices-*"), List.of("alerts"), List.of("risk-*"), List.of(), false, Quotas.NONE),
        "ops", new UserRules(
        List.of(), List.of(), List.of(), List.of("*"), true, new Quotas(Quotas.UNSET, Quotas.UNSET, Quotas.UNLIMITED))),
        new Quotas(10, 1 << 20, Quotas.UNSET), Set.of("a1b", "12e5", "99"));

    @Test
    void shouldReadAFileAsPeopleSaveIt(@TempDir final Path directory) throws IOException
    {
        for (final String text : List.of(TEXT, TEXT.replace("\n", "\r\n"), TEXT.replace("\"", ""),
            TEXT.replace('"', '\''), TEXT.replaceAll("\"(.*?)\"", "\u201c$1\u201d"), TEXT.replace(' ', '\u00a0')))
        {
            for (final Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE))
            {
                assertEquals(
                    POLICY, PolicyFile.read(Files.writeString(directory.resolve("p"), '\ufeff' + text, charset)), text);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        users.a { raed = [x] }          | Did you mean 'read'?
        user.a { read = [x] }           | Did you mean 'users'?
        quotas.session = 1              | Did you mean 'sessions'?
        users.a.b { read = [x] }        | unknown key 'b'
        users."a b" { read = [x] }      | no name of a user
        users.a = [x]                   | in braces
        users.ops.read = ["a*b"]        | '*' only at the end
        users.a.read = true             | must be a list
        users.a.write = false           | must be a list
        users.a.read = null             | must be a list
        users.a.monitor = ["*"]         | true or false
        users.a.quotas.waiting = -1     | must be unlimited, or a number
        users.a.quotas.sessions = 0     | raise it to 1
        revoked = ["ff"]                | sets revoked again; merge it with line 5
        revoked += "ff"                 | '+=' is not supported
        users.a.read = [${?HOME}]       | '${' is not supported
        include file("other.conf")      | 'include' is not supported
        users.a { read = ["x"]          | line 6
        """)
    void shouldNameLineAndCause(final String line, final String cause)
    {
        final String message = refusal(TEXT + line);
        assertTrue(message.startsWith("line 6 of p") && message.contains(cause), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# users", "users {}", "revoked = [ff]", "users.a { read = [], monitor = false }"})
    void shouldRefuseToLockEverybodyOut(final String text)
    {
        assertTrue(refusal(text).endsWith("would lock out all users"));
    }

    @Test
    void shouldRefuseHugeFilesAndCredentials()
    {
        assertEquals("p is nested too deeply", refusal("a=" + "[".repeat(100_000)));
        assertEquals("p has more than 10000 keys", refusal("users.a {}\n".repeat(10_001)));
        assertEquals("p has a key or a certificate; name the right file",
            refusal(new TestAuthority("prod").issue(Principal.Kind.USER, "a")));
    }

    @Test
    void shouldKeepRulesAndLineNumbersOfALongFile()
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < 600; i++)
        {
            text.append("users.u" + i % 300 + (i < 300 ? ".read" : ".write") + " = [a]\n");
        }

        assertEquals(300, parse(text.toString()).users().size());
        assertEquals(parse("users {" + text.toString().replace("users.", "") + "}"), parse(text.toString()));
        assertTrue(refusal(text + "users.u1.red = [a]").startsWith("line 601 of p"));
    }

    @Test
    void shouldReadBackAnyPolicy()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final Random random = new Random(seed);
            final Map<String, UserRules> users = new TreeMap<>(POLICY.users());
            words(random, "aZ09e._-").forEach((name) -> users.put(name, new UserRules(patterns(random),
                patterns(random), patterns(random), patterns(random), random.nextBoolean(), quotas(random))));
            final Policy policy = new Policy(users, quotas(random), Set.copyOf(words(random, "0123456789ef")));

            assertEquals(policy, parse(String.join("\n", PolicyFile.lines(policy))), "seed " + seed);
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldAnswerDamagedTextWithAPolicyOrOneLine()
    {
        final String signs = "{}[]\"'=:,.\n#$*+\\ /;a1";
        for (int seed = 0; seed < 1_500; seed++)
        {
            final Random random = new Random(seed);
            final StringBuilder text = new StringBuilder(TEXT);
            for (int i = random.nextInt(3); i >= 0; i--)
            {
                final int at = random.nextInt(text.length());
                text.replace(at, at + random.nextInt(3), String.valueOf(signs.charAt(random.nextInt(signs.length()))));
            }
            try
            {
                assertFalse(parse(text.toString()).users().isEmpty(), "seed " + seed);
            }
            catch (final CommandException ex)
            {
                assertTrue(ex.getMessage().matches("(line \\d+ of )?p\\b.*"), "seed " + seed + ": " + ex.getMessage());
            }
        }
    }

    private static Quotas quotas(final Random random)
    {
        final long[] values = {Quotas.UNSET, Quotas.UNLIMITED, random.nextLong(Quotas.MIN_BYTES_PER_SECOND, 1L << 60)};
        return new Quotas(values[random.nextInt(3)], values[random.nextInt(3)], values[random.nextInt(3)]);
    }

    private static List<String> patterns(final Random random)
    {
        return words(random, "aZ0%|_-").stream().map((name) -> random.nextBoolean() ? name : name + "*").toList();
    }

    private static List<String> words(final Random random, final String letters)
    {
        return Stream.generate(() -> random.ints(random.nextInt(1, 12), 0, letters.length())
            .mapToObj((i) -> letters.substring(i, i + 1)).collect(Collectors.joining()))
            .limit(random.nextInt(4)).toList();
    }

    private static Policy parse(final String text)
    {
        return PolicyFile.parse(new TextFile(Path.of("p"), text));
    }

    private static String refusal(final String text)
    {
        return assertThrows(CommandException.class, () -> parse(text)).getMessage();
    }
}
