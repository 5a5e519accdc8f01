package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.server.command.print.MessagePrinter;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * {@code sub -o json | pub --json}.
 */
class JsonRoundTripTest
{
    private final Random random = new Random(1);

    @Test
    void shouldCopyEveryFieldOfAMessage() throws IOException
    {
        final MessageTemplate template = new MessageTemplate(null, Map.of(), null, 0);
        for (int i = 0; i < 300; i++)
        {
            final OutgoingMessage message = new OutgoingMessage()
                .tagHash(random.nextBoolean() ? 0 : random.nextInt())
                .userFlag(random.nextBoolean() ? 0 : random.nextInt())
                .keys(bytes(), 0, random.nextInt(3))
                .body(bytes(), 0, random.nextInt(3));
            switch (random.nextInt(5))
            {
                case 0 -> message.property("TAGS", "T".repeat(random.nextInt(2)));
                case 1 -> message.properties(bytes(), 0, random.nextInt(4));
                case 2 -> message.properties(new UnsafeBuffer(new byte[] {1, 0, 'a', 1, 0, -1}), 0, 6);
                default -> message.property("a", "b");
            }

            assertEquals(fields(message), fields(template.with(read(print(message)), null)), print(message));
        }
    }

    @Test
    void shouldPrintNoExtraFieldsForAnOrdinaryMessage()
    {
        final String json = print(new OutgoingMessage().property("TAGS", "T").tagHash("T".hashCode()));

        assertFalse(json.matches("(?s).*(Base64|tagHash|userFlag).*"), json);
    }

    @Test
    void shouldLetOptionsOverrideTheExactFields() throws IOException
    {
        final MessageTemplate template = new MessageTemplate("T", Map.of(), "K", 0);
        final OutgoingMessage expected = new OutgoingMessage().keys(new UnsafeBuffer(new byte[] {'K'}), 0, 1)
            .property("TAGS", "T").tagHash("T".hashCode());

        assertEquals(fields(expected),
            fields(template.with(read("{\"body\":\"\",\"tagHash\":7,\"keyBase64\":\"/w==\"}"), null)));
        final InputMessage foreign = read("{\"body\":\"\",\"propertiesBase64\":\"/w==\"}");
        assertThrows(IllegalArgumentException.class, () -> template.with(foreign, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tagHash", "userFlag", "keyBase64", "propertiesBase64"})
    void shouldNameAnInvalidField(final String name)
    {
        final String message =
            assertThrows(IOException.class, () -> read("{\"body\":\"\",\"" + name + "\":\"?\"}")).getMessage();

        assertTrue(message.startsWith("line 1 has a field '" + name + "' that is not "), message);
    }

    private UnsafeBuffer bytes()
    {
        final byte[] bytes = new byte[3];
        random.nextBytes(bytes);
        return new UnsafeBuffer(bytes);
    }

    private static InputMessage read(final String json) throws IOException
    {
        return new JsonInput(new ByteArrayInputStream(json.getBytes(UTF_8)), 100, (warning) -> fail(warning)).next();
    }

    private static String print(final OutgoingMessage message)
    {
        final int payloadLength = (int)message.payloadLength();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[RecordLayout.recordLength(payloadLength)]);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, record.capacity() - RecordLayout.HEADER_LENGTH - payloadLength, 0);
        header.type(RecordType.MESSAGE).tagHashAndUserFlag(message.tagHash(), message.userFlag())
            .bornDelayAndLengths(0, message.keysLength(), message.propertiesLength());
        header.publish(record.capacity(), 0, 0);
        message.copyPayload(record, RecordLayout.HEADER_LENGTH);

        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        new MessagePrinter(new PrintStream(out, true, UTF_8), "t", false, null, true)
            .print("b0", new RecordView().wrap(record, 0));
        return out.toString(UTF_8);
    }

    private static List<Object> fields(final OutgoingMessage message)
    {
        final byte[] payload = new byte[(int)message.payloadLength()];
        message.copyPayload(new UnsafeBuffer(payload), 0);
        return List.of(message.tagHash(), message.userFlag(), message.keysLength(), message.propertiesLength(),
            Arrays.toString(payload));
    }
}
