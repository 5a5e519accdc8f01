package io.perigee.protocol;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class ClientRowTest
{
    @Test
    void shouldCutTextsAtWholeCharacters()
    {
        assertEquals("a" + "\u20ac".repeat(84), new ClientName("a" + "\u20ac".repeat(200), "", 0, "").id());
    }

    @Test
    void shouldCarryTheLongestTextsAndAllNamesInValidFrames()
    {
        final String text = "\u00e4".repeat(FrameGuard.MAX_TEXT_LENGTH_BYTES);
        final List<String> topics = IntStream.range(0, 20).mapToObj((i) -> "t".repeat(6 * i + 1)).toList();
        final List<ClientRow> rows = ClientRow.of(5, new ClientName(text, text, 1, text),
            new ClientRow.Link(text, text, text, 2), new ClientTraffic(1, 2, 3, 4, 5, 6),
            topics.stream().map(ClientRow.READS::concat).toList());

        final UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
        final List<ClientRow> decoded = new ArrayList<>();
        while (decoded.size() < rows.size())
        {
            final List<ClientRow> part = ClientRow.firstFrame(rows.subList(decoded.size(), rows.size()));
            assertFalse(part.isEmpty());
            final int length = MessageHeaderEncoder.ENCODED_LENGTH + ClientRow.encode(
                new ClientRowsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder()), part);
            assertEquals(ClientRowsDecoder.TEMPLATE_ID, FrameGuard.check(frame, 0, length));
            decoded.addAll(
                ClientRow.decode(new ClientRowsDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder())));
        }

        assertEquals(rows, decoded);
        assertEquals(topics, decoded.stream().flatMap((row) -> row.names(ClientRow.READS).stream()).toList());
        assertEquals(1, decoded.stream().mapToInt(ClientRow::connections).sum());
    }

    @Test
    void shouldFitARowWithTheLongestNamesIntoAFrame()
    {
        final String text = "x".repeat(FrameGuard.MAX_TEXT_LENGTH_BYTES);
        final List<ClientRow> row = List.of(new ClientRow(0, new ClientName(text, text, 1, text),
            new ClientRow.Link(text, text, text, 2), 1, ClientTraffic.NONE, text));

        assertEquals(row, ClientRow.firstFrame(row));
    }
}
