package io.perigee.server.command.console;

import io.perigee.server.command.sbe.SbeSchemas;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.generation.CompilerUtil;
import org.agrona.generation.StringWriterOutputManager;
import org.agrona.sbe.MessageDecoderFlyweight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import uk.co.real_logic.sbe.generation.java.JavaGenerator;
import uk.co.real_logic.sbe.ir.Ir;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SbeReaderTest
{
    private static final Path SCHEMA = Orders.SCHEMA.resolveSibling("every-type.xml");
    private static final SbeSchemas SCHEMAS = new SbeSchemas(List.of(SCHEMA));
    private static final int MAX_LENGTH = 10_000;
    private static final int HEADER_LENGTH = 8;
    /** Of the message Every, by version. The last one is newer than the schema. */
    private static final int[] BLOCK_LENGTHS = {36, 51, 55, 60};
    private static final int[] LEG_LENGTHS = {0, 8, 8, 11};
    private static final Set<String> OPTIONAL = Set.of("size", "rate", "mantissa");

    @ParameterizedTest
    @ValueSource(strings = {"littleEndian", "bigEndian"})
    void shouldShowWhatGeneratedDecodersReturn(final String order, @TempDir final Path directory) throws Exception
    {
        final Path file =
            Files.writeString(directory.resolve("a.xml"), Files.readString(SCHEMA).replace("littleEndian", order));
        final Ir ir = new IrGenerator()
            .generate(XmlSchemaParser.parse(new InputSource(file.toUri().toString()), ParserOptions.DEFAULT));
        final MessageDecoderFlyweight decoder = generate(ir);
        final SbeSchemas schemas = new SbeSchemas(List.of(file));

        final Random random = new Random(1);
        for (int i = 0; i < 1_000; i++)
        {
            final int version = i % BLOCK_LENGTHS.length;
            final byte[] body = every(random, version, ir.byteOrder());
            final Map<String, String> shown = schemas.decode(body, MAX_LENGTH);
            assertFalse(shown.containsKey("error"), shown.toString());

            final JsonNode fields = JsonMapper.shared().readTree(shown.get("fields"));
            assertEquals(16, fields.size());
            decoder.wrap(new UnsafeBuffer(body), HEADER_LENGTH, BLOCK_LENGTHS[version], version);
            assertFields(decoder, fields, version);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        0200 0200 0700 0000 4201 02cafe             | 'BUY' | null | null | 'cafe'
        0200 0200 0700 0100 0001 00000100 00        | null | null | [{'quantity':null}] | ''
        0400 0200 0700 0300 580102ff 02000100 ff00 00 | 'unknown code 88 (X)' | 2 | [{'quantity':-1}] | ''
        """)
    void shouldShowWhatGeneratedDecodersCannot(
        final String hex, final String side, final String second, final String legs, final String bytes)
    {
        assertEquals(
            "{'side':" + side + ",'growing':{'first':1,'second':" + second + "},'legs':" + legs + ",'bytes':" + bytes +
            "}", decode(hex).get("fields").replace('"', '\''));
    }

    @Test
    void shouldBoundEntriesThatTakeNoBytes()
    {
        assertTrue(decode("0200 0200 0700 0100 0001 0000ffff 00").get("error").contains("longer than 10000"));
    }

    @Test
    void shouldGiveJsonOrACauseForDamagedBodies()
    {
        final Random random = new Random(2);
        for (int i = 0; i < 5_000; i++)
        {
            final byte[] body = every(random, i % BLOCK_LENGTHS.length, ByteOrder.LITTLE_ENDIAN);
            body[random.nextInt(body.length)] = (byte)random.nextInt();
            final Map<String, String> shown = SCHEMAS.decode(body, MAX_LENGTH);
            assertTrue(null == shown || shown.containsKey("error") ||
                JsonMapper.shared().readTree(shown.get("fields")).isObject());
        }
    }

    private static Map<String, String> decode(final String hex)
    {
        return SCHEMAS.decode(HexFormat.of().parseHex(hex.replace(" ", "")), MAX_LENGTH);
    }

    private static MessageDecoderFlyweight generate(final Ir ir) throws Exception
    {
        final StringWriterOutputManager sources = new StringWriterOutputManager();
        sources.setPackageName(ir.applicableNamespace());
        new JavaGenerator(
            ir, MutableDirectBuffer.class.getName(), DirectBuffer.class.getName(), false, true, true, sources)
            .generate();

        return (MessageDecoderFlyweight)CompilerUtil.compileInMemory("every.EveryDecoder", sources.getSources())
            .getConstructor().newInstance();
    }

    private static byte[] every(final Random random, final int version, final ByteOrder order)
    {
        final ByteBuffer body = ByteBuffer.allocate(1024).order(order)
            .putShort((short)BLOCK_LENGTHS[version]).putShort((short)1).putShort((short)7).putShort((short)version);
        fill(body, random, BLOCK_LENGTHS[version]);
        final int legCount = random.nextInt(3);
        body.putShort((short)LEG_LENGTHS[version]).putShort((short)legCount);
        for (int i = 0; i < legCount; i++)
        {
            fill(body, random, LEG_LENGTHS[version]);
            if (version >= 2)
            {
                fill(body.putShort((short)1).putShort((short)i), random, i);
            }
            if (version >= 1)
            {
                body.putShort((short)4).put("\u20ac\"".getBytes(UTF_16BE));
            }
        }
        body.putShort((short)12).put("Z\u00fcrich".getBytes(UTF_16BE));

        return Arrays.copyOf(body.array(), body.position());
    }

    /** Runs of one byte make null values, valid codes and numbers that are not finite. */
    private static void fill(final ByteBuffer body, final Random random, final int length)
    {
        byte value = 0;
        for (int i = 0; i < length; i++)
        {
            if (0 == i || 0 == random.nextInt(3))
            {
                value = (byte)new int[]{0, -1, -1, 'B', 9, 0x7f, 0x80, 0xc3, random.nextInt()}[random.nextInt(9)];
            }
            body.put(value);
        }
    }

    private static void assertFields(final Object decoder, final JsonNode fields, final int version) throws Exception
    {
        for (final String name : fields.propertyNames())
        {
            final JsonNode shown = fields.get(name);
            final String where = name + " in " + fields;
            if (since(decoder, name) > version)
            {
                assertTrue(shown.isNull(), where);
                continue;
            }
            if ("pair".equals(name))
            {
                final Object last = decoder.getClass().getMethod(name, int.class).invoke(decoder, 1);
                assertEquals(last, shown.get(1).shortValue(), where);
                continue;
            }

            final Object value = call(decoder, name);
            if (value instanceof final Iterator<?> group)
            {
                for (final JsonNode entry : shown)
                {
                    assertFields(group.next(), entry, version);
                }
                assertFalse(group.hasNext(), where);
            }
            else if (shown.isObject())
            {
                assertFields(value, shown, version);
            }
            else
            {
                assertEquals(expected(decoder, name, value), actual(shown, value), where);
            }
        }
    }

    private static Object expected(final Object decoder, final String name, final Object value) throws Exception
    {
        final String text = value.toString();
        if ("NULL_VAL".equals(text) || OPTIONAL.contains(name) && value.equals(call(decoder, name + "NullValue")))
        {
            return null;
        }
        if ("SBE_UNKNOWN".equals(text))
        {
            return "unknown code " + call(decoder, name + "Raw");
        }
        return "id".equals(name) ? Long.toUnsignedString((long)value) : text;
    }

    private static String actual(final JsonNode shown, final Object value)
    {
        if (shown.isNull())
        {
            return null;
        }
        if (value instanceof Float)
        {
            return Float.valueOf(shown.asString()).toString();
        }
        return value instanceof Enum ? shown.asString().replaceFirst(" \\(.\\)", "") : shown.asString();
    }

    private static int since(final Object decoder, final String name) throws Exception
    {
        for (final String method : List.of(name + "SinceVersion", name + "DecoderSinceVersion"))
        {
            if (Arrays.stream(decoder.getClass().getMethods()).anyMatch((other) -> method.equals(other.getName())))
            {
                return (int)call(decoder, method);
            }
        }
        return 0;
    }

    private static Object call(final Object decoder, final String method) throws Exception
    {
        return decoder.getClass().getMethod(method).invoke(decoder);
    }
}
