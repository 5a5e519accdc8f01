package io.perigee.gateway.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.perigee.client.MessageBatch;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class IncomingMessageTest
{
    @Test
    void shouldReadDamagedBatchWithinItsBytesOrRefuseIt()
    {
        final byte[] properties = PropertyText.format(Map.of("TAGS", "tag")).getBytes(UTF_8);
        for (int seed = 0; seed < 5_000; seed++)
        {
            final Random random = new Random(seed);
            final ByteBuf entries = Unpooled.buffer();
            random.ints(3, 0, 9).forEach((length) -> entries.writeZero(16).writeInt(length).writeZero(length)
                .writeShort(properties.length).writeBytes(properties));
            assertEquals(3, read(entries).messageCount());

            entries.setByte(random.nextInt(entries.writerIndex()), random.nextInt());
            try
            {
                assertTrue(read(entries).messageCount() > 0, "seed " + seed);
            }
            catch (final Refusal ex)
            {
                assertEquals(ResultCode.MESSAGE_ILLEGAL, ex.code(), "seed " + seed);
            }
        }
    }

    @Test
    void shouldSkipIncompleteProperties()
    {
        assertEquals(Map.of("a", "b", "e", "f"), PropertyText.parse("a\1b\2\2\1x\2c\2d\1\2e\1f", new HashMap<>()));
    }

    @Test
    void shouldFindEachCompletePropertyInAnyText()
    {
        final Pattern property = Pattern.compile("(?:^|\2)([ab]+)\1([^\2]+)");
        for (int seed = 0; seed < 5_000; seed++)
        {
            final StringBuilder text = new StringBuilder();
            new Random(seed).ints(seed % 200, 0, 4).forEach((index) -> text.append("ab\1\2".charAt(index)));
            final Map<String, String> expected = new HashMap<>();
            property.matcher(text).results().forEach((match) -> expected.put(match.group(1), match.group(2)));

            assertEquals(expected, PropertyText.parse(text.toString(), new HashMap<>()), "seed " + seed);
        }
    }

    @Test
    void shouldNotLetValueAddProperty()
    {
        assertEquals("a\1b\2", PropertyText.format(Map.of("a", "b", "c", "d\2TAGS\1forged")));
    }

    private static MessageBatch read(final ByteBuf entries)
    {
        final MessageBatch batch = new MessageBatch(1024);
        IncomingMessage.of(Command.request(RequestCode.SEND_BATCH_MESSAGE).with("b", "topic").with("e", 0)
            .body(ByteBufUtil.getBytes(entries))).forEachOfBatch(batch::add);
        return batch;
    }
}
