package io.perigee.server.command.print;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.server.command.sbe.SbeSchemas;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DecodedLayoutTest
{
    private static final String SCHEMA = """
        <sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="p" id="7" version="0">
          <types>
            <composite name="messageHeader">
              <type name="blockLength" primitiveType="uint16"/> <type name="templateId" primitiveType="uint16"/>
              <type name="schemaId" primitiveType="uint16"/> <type name="version" primitiveType="uint16"/>
            </composite>
            <composite name="groupSizeEncoding">
              <type name="blockLength" primitiveType="uint16"/> <type name="numInGroup" primitiveType="uint16"/>
            </composite>
            <composite name="Price">
              <type name="mantissa" primitiveType="int32"/> <type name="exponent" primitiveType="int8"/>
            </composite>
            <set name="Flags" encodingType="uint8"><choice name="hidden">0</choice></set>
            <type name="Name" primitiveType="char" length="8"/>
          </types>
          <sbe:message name="Order" id="1">
            <field name="key" id="1" type="Name"/> <field name="price" id="2" type="Price"/>
            <field name="flags" id="3" type="Flags"/>
            <group name="legs" id="4"><field name="quantity" id="5" type="int8"/></group>
          </sbe:message>
          <sbe:message name="Cancel" id="2"><field name="key" id="1" type="Name"/></sbe:message>
        </sbe:messageSchema>
        """;
    private static final String ORIGIN = "\"t\",\"b0\",0,0,0,0,\"\",\"\",\"\",\"{}\",";

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path directory;

    @Test
    void shouldGiveEachFieldOfEachTemplateAColumn() throws IOException
    {
        assertEquals(List.of(
            "topic,broker,queue,offset,bornTimestampNs,storeTimestampNs,sender,key,tag,properties,template," +
            "fields.key,fields.price.mantissa,fields.price.exponent,fields.flags.hidden,fields.legs,error,bodyBase64",
            ORIGIN + "\"Order\",\"a,\"\"b\",-125,-2,true,\"[{\"\"quantity\"\":3}]\",,",
            ORIGIN + ",,,,,,,\"\""),
            print(true, order("a,\"b"), new byte[0]));
        assertEquals("", err.toString(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"=1+1", "+1", "-1", "@A1", "\tx", " =1"})
    void shouldKeepAFormulaAsText(final String text) throws IOException
    {
        assertTrue(print(true, order(text)).get(1).contains(",\"'" + text + "\","));
        assertTrue(print(false, order(text)).get(0).contains("\"key\":\"" + text.replace("\t", "\\t") + "\""));
    }

    @Test
    void shouldAddTheBytesThatTheFieldsDoNotShow() throws IOException
    {
        final byte[] latin = order("a");
        latin[8] = (byte)0xe9;

        assertEquals(List.of(true, false, false),
            print(false, order("a"), latin, Arrays.copyOf(order("a"), 28)).stream()
            .map((line) -> line.endsWith("\"bodyBase64\":null}")).toList());
    }

    @Test
    void shouldKeepItsNamesAndWarnOnceForAnyBytes() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(109);
        final byte[][] bodies = new byte[500][];
        for (int i = 0; i < bodies.length; i++)
        {
            bodies[i] = Arrays.copyOf(order("a"), 1 + random.nextInt(30));
            bodies[i][random.nextInt(bodies[i].length)] = (byte)random.nextInt(i % 2 * 250 + 4);
        }

        final List<String> lines = print(false, bodies);
        assertEquals(bodies.length, lines.size());
        lines.forEach((line) -> assertTrue(line.matches(".*,\"template\":.*,\"fields\":" +
            "(\\{.*},\"error\":null,\"bodyBase64\":.+|null,\"error\":\".+\",\"bodyBase64\":\".+\")}"), line));
        assertEquals(1, err.toString(UTF_8).lines().count());
    }

    private List<String> print(final boolean isCsv, final byte[]... bodies) throws IOException
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final SbeSchemas schemas = new SbeSchemas(List.of(Files.writeString(directory.resolve("s.xml"), SCHEMA)));
        final MessagePrinter printer = new MessagePrinter(new PrintStream(out, true, UTF_8), "t", false,
            new DecodedLayout(schemas, isCsv, new PrintStream(err, true, UTF_8)), false);
        for (final byte[] body : bodies)
        {
            final int padding = -body.length & RecordLayout.ALIGNMENT - 1;
            final UnsafeBuffer record = new UnsafeBuffer(new byte[RecordLayout.HEADER_LENGTH + body.length + padding]);
            record.putInt(RecordLayout.LENGTH_OFFSET, record.capacity(), ByteOrder.LITTLE_ENDIAN);
            record.putByte(RecordLayout.FLAGS_OFFSET, (byte)padding);
            record.putBytes(RecordLayout.HEADER_LENGTH, body);
            printer.print("b0", new RecordView().wrap(record, 0));
        }

        return out.toString(UTF_8).lines().toList();
    }

    private static byte[] order(final String key)
    {
        return ByteBuffer.allocate(27).order(ByteOrder.LITTLE_ENDIAN)
            .putShort((short)14).putShort((short)1).putShort((short)7).putShort((short)0)
            .put(Arrays.copyOf(key.getBytes(UTF_8), 8)).putInt(-125).put((byte)-2).put((byte)1)
            .putShort((short)1).putShort((short)1).put((byte)3).array();
    }
}
