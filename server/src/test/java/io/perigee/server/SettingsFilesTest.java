package io.perigee.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.perigee.journal.JournalContext;
import io.perigee.server.input.HoconFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Files of settings as people write them and editors save them.
 */
class SettingsFilesTest
{
    private static final String NAME = "perigee.broker.name";
    private static final String QUEUES = "perigee.broker.max.queues";
    private static final String PER_TOPIC = QUEUES + ".per.topic";
    private static final Map<String, String> VALUES = Map.of(
        NAME, "0042", QUEUES, "500", PER_TOPIC, "50", "perigee.broker.admin.token", "0a+b/c==",
        "perigee.broker.nameservers", "10.0.0.1:1,ns-2:2,[::1]:3", "perigee.raft.members", "1=a:1,2=[::1]:2",
        "perigee.http.address", ":8080", "perigee.broker.delay.levels", "1s, 1m",
        "perigee.journal.directory", "/srv/m\u00fcller data");

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadTheSameValuesFromEachForm(final long seed) throws IOException
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 40; i++)
        {
            final List<String> keys = new ArrayList<>(new TreeMap<>(VALUES).keySet());
            Collections.shuffle(keys, random);
            final String end = pick(random, "\n", "\r\n", "\r", "\n\n");
            final StringBuilder text = new StringBuilder(pick(random, "\ufeff", "\ufeff# a")).append(end);
            for (final String key : keys)
            {
                final String comment = key.endsWith("token") ? "" : " # note: \"a\", {b}";
                text.append(pick(random, "", " ", "\t")).append(random.nextInt(5) > 0 ? key : key.replace('p', 'P'))
                    .append(pick(random, "=", " = ", ": ", "\u00a0= ")).append(VALUES.get(key))
                    .append(pick(random, "", " ", "\t", "\u00a0", comment));
                text.append(end);
            }
            final Charset charset = Charset.forName(pick(random, "UTF-8", "UTF-16LE", "UTF-16BE"));
            final Path file = Files.write(directory.resolve(pick(random, "a.conf", "a.properties", "A.PROPERTIES")),
                text.toString().getBytes(charset));

            assertEquals(VALUES, ConfigFile.read(file, warnings::add), "seed " + seed + ", " + file + ":\n" + text);
            assertEquals(List.of(), warnings);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepTheValuesOfValidHocon(final long seed)
    {
        final Random random = new Random(seed);
        int validCount = 0;
        for (int i = 0; i < 3_000; i++)
        {
            final StringBuilder text = new StringBuilder("a = ");
            random.ints(1 + random.nextInt(7)).forEach((ignore) -> text.append(pick(random, "x", "y z", "1", " ", "\n",
                ",", ", b = ", "\nc: ", ",d:", "\ne.f ", "{", "}", "[", "]", "{g=", "#", "//", "\"q#,\\\"\"", ";",
                "${a}", "${?b}", "\"\"\"r\n\"s\"\"\"", "\nh += ", "'", "\n\"i j\"=", "\nk l = ")));
            final Config expected;
            try
            {
                expected = ConfigFactory.parseString(text.toString()).resolve();
            }
            catch (final RuntimeException ignore)
            {
                continue;
            }
            final Map<String, Object> values = new TreeMap<>();
            expected.entrySet().forEach((entry) -> values.put(entry.getKey().replace("\"", ""), entry.getValue()));
            final TextFile file = new TextFile(directory, text.toString());
            assertEquals(values, new HoconFile(List.of(), warnings::add).parse(file), "seed " + seed + ":\n" + text);
            validCount++;
        }
        assertTrue(validCount > 300, "seed " + seed);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "perigee.broker.max { queues = 9, queues.per.topic = 9 }",
        "perigee.broker.max { queues { per.topic = 9 }\nqueues: 9 }",
        "perigee.broker.max.queues = 9\nperigee.broker.max.queues.per.topic = ${perigee.broker.max.queues}",
        "{ \"perigee.broker.max.queues\": 9, \"perigee\": { \"broker\": { \"max.queues.per.topic\": 9 } } }",
        "perigee.broker.max.queues = 9\nperigee.broker { include \"topic\" }",
        "include required(\"both.properties\")"})
    void shouldKeepAKeyThatIsTheStartOfAnother(final String text) throws IOException
    {
        Files.write(directory.resolve("topic.conf"), "#\rmax.queues.per.topic = 9".getBytes(StandardCharsets.UTF_16));
        Files.writeString(directory.resolve("both.properties"), QUEUES + "=9\n" + PER_TOPIC + "=9");

        assertEquals(Map.of(QUEUES, "9", PER_TOPIC, "9"), read("a.conf", text));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldExpandAVariableWithTheNameOfSuchAKey()
    {
        final HoconFile hocon = new HoconFile(List.of("a.path", "a.path.b"), warnings::add);

        assertEquals(System.getenv("PATH") + ":1",
            HoconFile.text(hocon.parse(new TextFile(directory, "a.path = ${PATH}:1")).get("a.path")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[a:1, b:2]", "[\n 'a:1'\n b:2,\n]", "\"a:1\", \"b:2\"", "a:1,b:2, perigee.raft.id = 0"})
    void shouldReadAListOfAddresses(final String list) throws IOException
    {
        final String key = PerigeeServerContext.NAMESERVERS.name();

        assertEquals(List.of("a:1", "b:2"), List.of(read("a.conf", key + " = " + list).get(key).split(", ?")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a.conf       | perigee.raft.id = 1, perigee.raft.id = 2               | sets perigee.raft.id again
        a.properties | perigee.raft.id = 1\\nperigee.raft.id = 2              | sets perigee.raft.id twice
        a.conf       | perigee.broker { flush = async, flush.interval = 1s }  | sets perigee.broker.flush, and line 1
        a.conf       | perigee.broker.admin.token = abc#def                   | has # within a value
        a.conf       | perigee.journal.directory = /srv//data                 | has // within a value
        a.properties | perigee.broker.admin.token = abc # old                 | has a # after a blank
        a.conf       | ''                                                     | is empty
        """)
    void shouldWarnOnceOfWhatIsDropped(final String name, final String text, final String warning) throws IOException
    {
        read(name, text.replace("\\n", "\n"));

        assertTrue(1 == warnings.size() && warnings.get(0).contains(warning), warnings.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        include required("other.conf")                          | other.conf, which does not exist
        include "other.conf"                                    | other.conf, which does not exist
        include "other"                                         | other, which does not exist
        include file("other.conf")                              | other.conf, which does not exist
        include url("file:other.conf")                          | other.conf, which does not exist
        include classpath("other.conf")                         | other.conf
        perigee.journal.retention.time = 3M                     | may mean minutes or months
        perigee.broker.max.topics = 10.000                      | may mean thousands or a fraction
        perigee.journal.retention.time = 3m                     | may mean minutes or months
        perigee.journal.retention.time = 1.000d                 | may mean thousands or a fraction
        perigee.journal.retention.length = 1.000g               | may mean thousands or a fraction
        perigee.broker.delay.levels = "1s 3M"                   | may mean minutes or months
        include "a.conf"                                        | includes itself
        perigee.journal.directory = /a perigee.broker.name = b  | double quotes
        perigee.journal.directory = 'data                       | has quotes
        perigee.journal.directory = $HOME/data                  | not expanded
        perigee.journal.retention.time = 48                     | The units are
        perigee.journal.retention.length = 1,5g                 | is 1,5g, but must be a size
        flush.mode = async                                      | Did you mean 'perigee.broker.flush.mode'?
        perigee.broker.max.attributes.length = 64k              | is 64k, but must be a size from 0 to 65535
        perigee.broker.nam = a, perigee.raft.id = x             | perigee.raft.id is x
        perigee.broker.name = a, perigee.broker.Name = b        | twice
        """)
    void shouldNameTheCauseOfARefusal(final String text, final String cause)
    {
        final CommandException failure = assertThrows(CommandException.class, () -> read("a.conf", text));

        assertTrue((failure.getMessage() + failure.hint()).contains(cause), failure.getMessage() + failure.hint());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "/srv/my data"          | /srv/my data
        '/srv/a' # "the" disk   | /srv/a
        "/srv/disk #2"          | /srv/disk #2
        "/srv/disk #2"  # spare | /srv/disk #2
        """)
    void shouldReadAQuotedPathInProperties(final String typed, final String path) throws IOException
    {
        final String name = JournalContext.DIRECTORY.name();
        final String value = read("a.properties", name + " = " + typed).get(name);

        assertEquals(Path.of(path), JournalContext.DIRECTORY.parse(value, (warning) -> {}));
    }

    @Test
    void shouldNameTheLineOfAnotherEncoding() throws IOException
    {
        final Path file = directory.resolve("latin.conf");
        Files.writeString(file, "\nperigee.journal.directory = /srv/m\u00fcller", StandardCharsets.ISO_8859_1);
        final String message =
            assertThrows(CommandException.class, () -> ConfigFile.read(file, warnings::add)).getMessage();
        assertTrue(message.contains("line 2 is not UTF-8") && message.endsWith("save it as UTF-8"), message);
    }

    @Test
    void shouldAnswerAFileOfRocketMqWithOneThatWorks() throws IOException
    {
        final String answer = assertThrows(CommandException.class, () -> read("broker.conf", """
            brokerName=east
            namesrvAddr=10.0.0.1:9876;10.0.0.2:9876
            brokerRole=ASYNC_MASTER
            flushDiskType = SYNC_FLUSH
            fileReservedTime=120
            deleteWhen=04
            dLegerSelfId=n0
            useReentrantLockWhenPutMessage=true
            """)).hint();

        assertEquals(Map.of(NAME, "east", "perigee.broker.nameservers", "10.0.0.1:9876,10.0.0.2:9876",
            "perigee.broker.role", "master", "perigee.broker.flush.mode", "sync",
            "perigee.journal.retention.time", "120h"), read("answer.conf", answer));
        for (final String line : List.of("# deleteWhen has no counterpart: ", "# dLegerSelfId is perigee.raft.id",
            "# useReentrantLockWhenPutMessage has no counterpart"))
        {
            assertTrue(answer.contains(line), answer);
        }
    }

    private Map<String, String> read(final String name, final String text) throws IOException
    {
        return ConfigFile.read(Files.writeString(directory.resolve(name), text), warnings::add);
    }

    private static String pick(final Random random, final String... texts)
    {
        return texts[random.nextInt(texts.length)];
    }
}
