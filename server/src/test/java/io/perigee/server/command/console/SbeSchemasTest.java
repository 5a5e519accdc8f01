package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SbeSchemasTest
{
    private static final int MAX_LENGTH = 1_000;
    private static final SbeSchemas SCHEMAS = new SbeSchemas(List.of(Orders.SCHEMA));

    private final ByteBuffer order = Orders.order(7, "AAPL", 100, "desk");

    @Test
    void shouldDecodeOnlyBodiesOfKnownSchemas()
    {
        final Map<String, String> decoded = SCHEMAS.decode(order.array(), MAX_LENGTH);

        assertEquals("NewOrder", decoded.get("template"));
        assertEquals(
            "{'orderId':7,'symbol':'AAPL','side':'SELL','legs':[{'quantity':100}],'account':'desk'}",
            decoded.get("fields").replaceAll("\\s", "").replace('"', '\''));
        assertNull(SCHEMAS.decode(order.putShort(Orders.SCHEMA_ID_OFFSET, (short)78).array(), MAX_LENGTH));
        assertNull(SCHEMAS.decode(new byte[7], MAX_LENGTH));
    }

    @Test
    void shouldRejectTruncatedBodies()
    {
        for (int length = 8; length < order.capacity(); length++)
        {
            assertTrue(error(Arrays.copyOf(order.array(), length)).contains("does not match"));
        }
    }

    @Test
    void shouldNotAllocateWhatBodiesAskFor()
    {
        assertTrue(error(order.putInt(Orders.ACCOUNT_OFFSET, Integer.MAX_VALUE).array()).contains("does not match"));
        assertEquals("the decoded message is longer than 1000 characters",
            error(Orders.order(7, "AAPL", 100, "x".repeat(MAX_LENGTH)).array()));
    }

    @Test
    void shouldNameWhatDoesNotFit()
    {
        final String start = "the message of version 0 does not match the schema of version 0: ";
        assertEquals(start + "the body has 3 bytes left for the data account, which needs 4",
            error(Arrays.copyOf(order.array(), order.capacity() - 1)));
        assertEquals(start + "the field quantity ends past its block of 3 bytes",
            error(order.putShort(Orders.LEGS_OFFSET, (short)3).array()));
        assertEquals(start + "the field side ends past its block of 12 bytes",
            error(order.putShort(0, (short)12).array()));
        assertEquals("the message of version 0 has the template 9, which the schema of version 0 lacks",
            error(order.putShort(2, (short)9).array()));
    }

    @Test
    void shouldChooseAmongTheVersionsOfOneSchema(@TempDir final Path directory) throws IOException
    {
        final Path newer = Files.writeString(directory.resolve("newer.xml"),
            Files.readString(Orders.SCHEMA).replace("version=\"0\"", "version=\"2\"").replace("NewOrder", "Newer"));
        final SbeSchemas both = new SbeSchemas(List.of(newer, Orders.SCHEMA));

        for (short version = 0; version < 4; version++)
        {
            assertEquals(0 == version ? "NewOrder" : "Newer",
                both.decode(order.putShort(Orders.SCHEMA_ID_OFFSET + 2, version).array(), MAX_LENGTH).get("template"));
        }
    }

    @Test
    void shouldRejectFilesThatAreNoSchemas(@TempDir final Path directory) throws IOException
    {
        final String valid = Files.readString(Orders.SCHEMA);
        for (final String text : List.of("text", "<html/>", valid.replace("type=\"Side\"", "type=\"Way\"")))
        {
            final Path file = Files.writeString(directory.resolve("schema.xml"), text);
            final CommandException failure = assertThrows(CommandException.class, () -> new SbeSchemas(List.of(file)));
            assertTrue(failure.getMessage().startsWith(file + " is no valid SBE schema"), failure.getMessage());
        }
        assertEquals(ErrorCode.FILE_UNREADABLE,
            assertThrows(CommandException.class, () -> new SbeSchemas(List.of(directory))).code());
    }

    @Test
    void shouldRejectSchemasThatAreDeepEndlessOrMultiply(@TempDir final Path directory) throws IOException
    {
        final StringBuilder doubling = new StringBuilder("<types>");
        for (int i = 0; i < 40; i++)
        {
            doubling.append("<composite name='t" + i + "'>" + ("<ref type='t" + (i + 1) + "'/>").repeat(2))
                .append("</composite>");
        }
        final Map<String, String> causes = Map.of(
            "<a>".repeat(10_000), "64 levels", doubling + "</types>", "200000 elements",
            "<a><include xmlns='http://www.w3.org/2001/XInclude' href='/dev/zero'/></a>", "/dev/zero");
        for (final String text : causes.keySet())
        {
            final Path file = Files.writeString(directory.resolve("schema.xml"), text);
            final CommandException failure = assertThrows(CommandException.class, () -> new SbeSchemas(List.of(file)));
            assertTrue(failure.getMessage().contains(causes.get(text)), failure.getMessage());
        }
    }

    @Test
    void shouldReadAnIncludedFile(@TempDir final Path directory) throws IOException
    {
        final String whole = Files.readString(Orders.SCHEMA);
        final String types = whole.substring(whole.indexOf("<types>"), whole.indexOf("</types>")) + "</types>";
        Files.writeString(directory.resolve("common types.xml"), types);
        final Path file = Files.writeString(directory.resolve("schema.xml"),
            whole.replace(types, "<include xmlns='http://www.w3.org/2001/XInclude' href='common types.xml'/>"));

        assertEquals("NewOrder", new SbeSchemas(List.of(file)).decode(order.array(), MAX_LENGTH).get("template"));
    }

    private static String error(final byte[] body)
    {
        return SCHEMAS.decode(body, MAX_LENGTH).get("error");
    }
}
