package io.perigee.server.command.message;

import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.LineReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageInputTest
{
    private static final List<String> CHARSETS = List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE");

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadTheSameLinesHoweverTheyAreSaved(final long seed) throws IOException
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 100; i++)
        {
            final String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
            final List<String> expected = new ArrayList<>();
            final StringBuilder text = new StringBuilder("\ufeff");
            for (int line = 2 + random.nextInt(5); line > 0; line--)
            {
                final String body = text(random, "a ,\"\u00fc\u4e2d\ud83d\ude00");
                expected.add("K" + line + "|" + body + "|{}");
                text.append('K').append(line).append(',').append(body);
                text.append(line > 1 || random.nextBoolean() ? end : "");
            }
            final byte[] bytes = text.toString().getBytes(Charset.forName(CHARSETS.get(random.nextInt(5))));
            final InputStream in = "\r".equals(end) ? new ByteArrayInputStream(bytes) : inPieces(bytes, random);

            assertEquals(expected, read(lines(in, ",")), "seed " + seed);
            assertEquals(List.of(), warnings);
        }
    }

    @Test
    void shouldKeepACarriageReturnWithinALine() throws IOException
    {
        assertEquals(List.of("|a\rb|{}", "|c|{}"), read(lines(stream("a\rb\n\ufeffc\r\n", UTF_8), null)));
    }

    @Test
    void shouldNotCountWhatEditorsAddAgainstTheLimit() throws IOException
    {
        final LineReader reader = LineReader.ofText(stream("\ufeff1234\r\n\ufeff1234\r\r\n", UTF_8), 4);

        assertEquals("1234", new String(reader.next(), UTF_8));
        assertTrue(reader.isCut(reader.next()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        a;1/b;2/      | no line has the key separator ',', so no message has a key; try --key-separator ';'
        Title/a,1/b/  | 2 of 3 lines lack the key separator ',' and have no key; the first is line 1
        "a",1/"b",2/  | line 1 has a key with quotes
        sep=,/a,1/    | line 1 is a spreadsheet's note
        {"topic":"t","storeTimestampMs":1}/ | line 1 is a message in JSON
        """)
    void shouldWarnOnceOfLinesThatWereMeantOtherwise(final String text, final String warning) throws IOException
    {
        assertEquals(text.split("/").length, read(lines(stream(text.replace('/', '\n'), ISO_8859_1), ",")).size());
        assertTrue(1 == warnings.size() && warnings.get(0).startsWith(warning), warnings.toString());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadTheJsonThatIsPrinted(final long seed) throws IOException
    {
        final Random random = new Random(seed);
        final String alphabet = "a.{}[]\"\\,$#/ \n\r\0\u007f\u0085\u2028\u00fc\ud83d\ude00";
        final List<String> expected = new ArrayList<>();
        final List<String> objects = new ArrayList<>();
        for (int i = 0; i < 200; i++)
        {
            final String key = text(random, alphabet);
            final String body = text(random, alphabet);
            final Map<String, String> properties = Map.of("p" + text(random, alphabet), text(random, alphabet));
            expected.add(key + "|" + body + "|" + properties);
            objects.add(new JsonText().beginObject().field("key", key).field("tag", "").field("properties", properties)
                .field("body", body).endObject().toString());
        }

        assertEquals(expected, read(json(String.join("\n", objects))), "seed " + seed);
        assertEquals(expected, read(json("\ufeff[\r\n" + String.join(",\r\n", objects) + "]")), "seed " + seed);
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, 3", "UTF-16LE, 1", "UTF-16BE, 1", "UTF-32LE, 1"})
    void shouldStopAtTheFirstLineThatIsNotUtf8(final Charset charset, final int line) throws IOException
    {
        final MessageInput input = lines(stream("a\nb\ncaf\u00e9\nd\n", charset), null);
        for (int i = 1; i < line; i++)
        {
            assertEquals(1, input.next().bytes().length);
        }
        final String message = assertThrows(IOException.class, input::next).getMessage();
        assertTrue(message.startsWith("line " + line + " is not UTF-8") && message.endsWith("with --raw"), message);
    }

    @Test
    void shouldNotWaitForMoreThanAMessage() throws IOException
    {
        assertEquals(1, lines(thenSilent("a\n"), null).next().bytes().length);
        assertEquals(3, lines(thenSilent("abc\n"), null).next().bytes().length);
        assertEquals(1, new JsonInput(thenSilent("[{\"body\":1}"), 1000, warnings::add).next().bytes().length);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''        | ' ' | it has no JSON object within
        {"body":" | a   | line 1 starts a JSON object that is longer than any message
        """)
    void shouldBoundTheSearchForTheEndOfJson(final String start, final String filler, final String cause)
    {
        final String message =
            assertThrows(IOException.class, () -> read(json(start + filler.repeat(1_000_000)))).getMessage();
        assertTrue(message.startsWith(cause), message);
    }

    @Test
    void shouldReportAnArrayThatIsCutOffAfterAnElement()
    {
        assertEquals("line 1 ends in a JSON array that is cut off",
            assertThrows(IOException.class, () -> read(json("[{\"body\":\"a\"},"))).getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"body":"caf\u00e9 au lait"} | line 2 is not UTF-8
        {"body":"a/{"body":"b"}      | line 2 starts a JSON object that is cut off
        {"body":"a"                  | line 2 starts a JSON object that is cut off
        {"body":"a","body":"b"}      | line 2 is not valid JSON: it has the field 'body' twice
        text                         | line 2 is not a JSON object
        [1]                          | line 2 is not a JSON object
        ]                            | line 2 is not valid JSON
        """)
    void shouldNameTheCauseOfInvalidJson(final String line, final String cause) throws IOException
    {
        final MessageInput input =
            new JsonInput(stream("{\"body\":1.50}\n" + line.replace('/', '\n'), ISO_8859_1), 1000, warnings::add);

        assertEquals("1.50", new String(input.next().bytes(), UTF_8));
        final String message = assertThrows(IOException.class, input::next).getMessage();
        assertTrue(message.startsWith(cause), message);
    }

    @Test
    void shouldKeepTheMarkOnlyOfABodyThatIsStillCompressed() throws IOException
    {
        assertEquals(List.of("|abc|{}", "|abc|{__COMPRESSED=ZSTD:9}"), read(json("""
            {"properties":{"__COMPRESSED":"ZLIB:3"},"bodyBase64":"YWJj"}
            {"properties":{"__COMPRESSED":"ZSTD:9"},"bodyBase64":"YWJj"}
            """)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "{\"body\":\"a", "{\"body\":}", "{\"key\":\"a\"}", "{\"body\":{}}",
        "{\"bodyBase64\":\"?\"}", "{\"body\":\"\",\"queue\":-1}", "{\"body\":\"\",\"properties\":[]}",
        "{\"body\":\"\\u-123\"}"})
    void shouldNameTheLineThatIsNoMessage(final String line)
    {
        final String message =
            assertThrows(IOException.class, () -> read(json("{\"body\":\"a\"}\n" + line + "\n"))).getMessage();

        assertTrue(message.startsWith("line 2 "), message);
    }

    private MessageInput lines(final InputStream in, final String separator)
    {
        return new LineInput(LineReader.ofText(in, 1000), separator, warnings::add);
    }

    private MessageInput json(final String text)
    {
        return new JsonInput(stream(text, UTF_8), 1000, warnings::add);
    }

    private static List<String> read(final MessageInput input) throws IOException
    {
        final List<String> messages = new ArrayList<>();
        for (InputMessage it = input.next(); null != it; it = input.next())
        {
            messages.add((null == it.key() ? "" : new String(it.key(), UTF_8)) + "|" +
                new String(it.bytes(), it.bodyOffset(), it.bytes().length - it.bodyOffset(), UTF_8) + "|" +
                it.properties());
        }
        return messages;
    }

    private static String text(final Random random, final String alphabet)
    {
        final int[] letters = alphabet.codePoints().toArray();
        final int[] chosen = random.ints(random.nextInt(9), 0, letters.length).map((i) -> letters[i]).toArray();
        return new String(chosen, 0, chosen.length);
    }

    private static InputStream stream(final String text, final Charset charset)
    {
        return new ByteArrayInputStream(text.getBytes(charset));
    }

    /** A pipe whose writer pauses: a further read would block. */
    private static InputStream thenSilent(final String text)
    {
        return new ByteArrayInputStream(text.getBytes(UTF_8))
        {
            @Override
            public int read(final byte[] into, final int offset, final int length)
            {
                assertTrue(available() > 0, "the read blocks");
                return super.read(into, offset, length);
            }
        };
    }

    /** As a pipe delivers them. */
    private static InputStream inPieces(final byte[] bytes, final Random random)
    {
        return new ByteArrayInputStream(bytes)
        {
            @Override
            public int read(final byte[] into, final int offset, final int length)
            {
                return super.read(into, offset, Math.min(length, 1 + random.nextInt(5)));
            }
        };
    }
}
