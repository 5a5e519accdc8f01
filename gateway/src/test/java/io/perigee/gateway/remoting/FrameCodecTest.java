package io.perigee.gateway.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FrameCodecTest
{
    private static final int[] CHARACTERS = "a0 ,:{}\"\\\n\0\1\2é中😀".codePoints().toArray();

    @Test
    void shouldDecodeFramesHoweverTheyAreSplit()
    {
        for (int seed = 0; seed < 500; seed++)
        {
            final Random random = new Random(seed);
            final List<Command> sent = Stream.generate(() -> command(random)).limit(4).toList();
            final ByteBuf stream = Unpooled.buffer();
            sent.forEach((command) -> FrameCodec.encode(command, stream));

            final ByteBuf input = Unpooled.buffer();
            final List<Object> received = new ArrayList<>();
            while (stream.isReadable())
            {
                input.writeBytes(stream, Math.min(stream.readableBytes(), 1 + random.nextInt(1 + seed)));
                Stream.generate(() -> FrameCodec.decode(input)).takeWhile(Objects::nonNull)
                    .forEach((command) -> received.add(content(command)));
            }
            assertEquals(sent.stream().map(FrameCodecTest::content).toList(), received, "seed " + seed);
        }
    }

    @Test
    void shouldReadExactlyOneFrameOrRejectDamagedOne()
    {
        for (int seed = 0; seed < 20_000; seed++)
        {
            final Random random = new Random(seed);
            final ByteBuf frame = Unpooled.buffer();
            FrameCodec.encode(command(random), frame);
            random.ints(1 + random.nextInt(3), 0, frame.writerIndex())
                .forEach((index) -> frame.setByte(index, random.nextInt()));
            try
            {
                final int length = null == FrameCodec.decode(frame) ? 0 : Integer.BYTES + frame.getInt(0);
                assertEquals(length, frame.readerIndex(), "seed " + seed);
            }
            catch (final RuntimeException ex)
            {
                assertEquals(CorruptedFrameException.class, ex.getClass(), "seed " + seed);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({ "1603030200010001, TLS", "505249202a204854, gRPC", "474554202f204854, HTTP", "7f00000000000000, MiB" })
    void shouldNameTheProtocolOfAMisdirectedClient(final String hex, final String cause)
    {
        final ByteBuf in = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
        final String message = assertThrows(CorruptedFrameException.class, () -> FrameCodec.decode(in)).getMessage();

        assertTrue(message.contains(cause), message);
    }

    @ParameterizedTest
    @ValueSource(strings = { "0100000100000002", "ffffffff00000002", "0000000000000000", "0000001002000002" })
    void shouldRejectBadPrefixBeforeRestArrives(final String prefix)
    {
        final ByteBuf frame = Unpooled.wrappedBuffer(HexFormat.of().parseHex(prefix));
        assertThrows(CorruptedFrameException.class, () -> FrameCodec.decode(frame));
    }

    @Test
    void shouldAcceptNumbersAndUnknownFields()
    {
        final Command command = decodeJson("{'code':'11','flag':null,'remark':[1],'language':'CPP','x':[{'code':1}]," +
            "'extFields':{'nested':{'a':'b'},'id':3,'none':null}}\n");

        assertEquals(11, command.code());
        assertEquals("CPP", command.language());
        assertEquals(Map.of("id", "3"), command.fields());
        assertEquals(Map.of(), decodeJson("{'extFields':null,'code':11}").fields());
    }

    @ParameterizedTest
    @ValueSource(strings = { "{}", "{'code':1.5}", "{'code':4294967297}", "{'code':", "{'code':1,'extFields':{'a':" })
    void shouldRejectJsonHeaderWithoutCodeOrEnd(final String header)
    {
        assertThrows(CorruptedFrameException.class, () -> decodeJson(header));
    }

    @Test
    void shouldWriteKeysAsFastjsonDoes()
    {
        final Object value = List.of(Map.of(0, "a"), Map.of(Map.of("queueId", 1), true), Map.of(), List.of());
        assertEquals("[{\"0\":\"a\"},{{\"queueId\":1}:true},{},[]]", new String(Json.write(value), UTF_8));
    }

    private static Command decodeJson(final String header)
    {
        final byte[] bytes = header.replace('\'', '"').getBytes(UTF_8);
        return FrameCodec.decode(Unpooled.buffer().writeInt(4 + bytes.length).writeInt(bytes.length).writeBytes(bytes));
    }

    private static Command command(final Random random)
    {
        final Command command =
            new Command(random.nextInt(400), random.nextBoolean() ? null : "r" + text(random), new HashMap<>());
        command.isBinary = random.nextBoolean();
        command.opaque = random.nextInt();
        command.flags = random.nextInt(4);
        IntStream.range(0, random.nextInt(5)).forEach((i) -> command.with(text(random), text(random)));
        return command.body(text(random).getBytes(UTF_8));
    }

    private static String text(final Random random)
    {
        return random.ints(random.nextInt(12), 0, CHARACTERS.length)
            .mapToObj((index) -> Character.toString(CHARACTERS[index])).collect(Collectors.joining());
    }

    private static Object content(final Command command)
    {
        return Arrays.asList(command.code(), command.remark(), command.fields(), command.opaque, command.flags,
            command.isBinary, ByteBuffer.wrap(command.body()));
    }
}
