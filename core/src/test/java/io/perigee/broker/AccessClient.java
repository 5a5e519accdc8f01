package io.perigee.broker;

import io.perigee.broker.replication.FrameChecksum;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassRequestEncoder;
import io.perigee.protocol.PolicyApplyEncoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.platform.commons.support.ReflectionSupport;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.protocol.ErrorCode.OK;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client that sends any frame, and reads the status of any answer. */
final class AccessClient extends TestClient
{
    /** The names of all frames of the schema, by template. */
    static final Map<Integer, String> FRAMES = frames();

    private static final Pattern STATUS = Pattern.compile("[|:(]status=(\\d+)");
    private static final int PART_LENGTH = 1200;

    final ErrorCode connectStatus;
    /** The answers that {@link #statuses()} has read last, as text. */
    String answers;

    AccessClient(final BrokerFixture fixture, final Lane lane)
    {
        super(fixture, lane);
        connect(lane, 4096);
        final ConnectReplyDecoder reply = new ConnectReplyDecoder().wrapAndApplyHeader(reply(), 0, replyHeader());
        sessionId = reply.sessionId();
        connectStatus = ErrorCode.of(reply.status());
    }

    /** With topics, the session becomes the stream of a process. */
    void requestPass(final PassFrames.Window window, final int... topicIds)
    {
        final PassRequestEncoder request = begin(new PassRequestEncoder())
            .source(PassFrames.Source.OWN_STREAM.ordinal()).window(window.ordinal()).creditLimitBytes(1 << 20);
        final PassRequestEncoder.TopicsEncoder rows = request.topicsCount(topicIds.length);
        IntStream.of(topicIds).forEach((topicId) -> rows.next().topicId(topicId));
        send(request);
    }

    /** Start a frame whose fields are 0. */
    <E> E begin(final E encoder)
    {
        buffer.setMemory(0, buffer.capacity(), (byte)0);
        new KeepAliveEncoder().wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId).sequence(nextSequence++);
        call(encoder, "wrapAndApplyHeader", buffer, 0, header);
        return encoder;
    }

    /** Texts and groups that are not set are empty. */
    void send(final Object encoder)
    {
        deliver((int)call(encoder, "encodedLength") + Integer.BYTES);
    }

    void sendSealed(final Object encoder, final int checksumOffset)
    {
        FrameChecksum.seal(buffer, 0, checksumOffset);
        send(encoder);
    }

    void sendPolicy(final byte[] bytes)
    {
        for (int offset = 0; offset < bytes.length; offset += PART_LENGTH)
        {
            send(begin(new PolicyApplyEncoder()).lengthBytes(bytes.length).partOffset(offset)
                .putPart(bytes, offset, Math.min(PART_LENGTH, bytes.length - offset)));
        }
    }

    /** Step the broker, and take all answers. */
    List<ErrorCode> statuses()
    {
        answers = Stream.generate(this::reply).takeWhile(Objects::nonNull).map(this::text)
            .collect(Collectors.joining("\n"));
        return STATUS.matcher(answers).results().map((found) -> ErrorCode.of(Integer.parseInt(found.group(1))))
            .toList();
    }

    /** The first of them that is not OK, if there is one. */
    ErrorCode status()
    {
        return statuses().stream().filter((status) -> OK != status).findFirst().orElse(OK);
    }

    /** The first field of a name in the answers. */
    long field(final String name)
    {
        final Matcher value = Pattern.compile("[|:(]" + name + "=(-?\\d+)").matcher(answers);
        assertTrue(value.find(), answers);
        return Long.parseLong(value.group(1));
    }

    private String text(final MutableDirectBuffer frame)
    {
        final Class<?> decoder = ReflectionSupport
            .tryToLoadClass("io.perigee.protocol." + FRAMES.get(templateId(frame)) + "Decoder").toOptional().get();
        return call(ReflectionSupport.newInstance(decoder), "wrapAndApplyHeader", frame, 0, replyHeader()).toString();
    }

    /** The generated codecs share no interface. */
    private static Object call(final Object codec, final String name, final Object... arguments)
    {
        return ReflectionSupport.invokeMethod(Stream.of(codec.getClass().getMethods())
            .filter((method) -> name.equals(method.getName())).findFirst().orElseThrow(), codec, arguments);
    }

    private static Map<Integer, String> frames()
    {
        try (InputStream schema = FrameGuard.class.getResourceAsStream("/perigee-protocol.xml"))
        {
            return Pattern.compile("message name=\"(\\w+)\" id=\"(\\d+)\"")
                .matcher(new String(schema.readAllBytes(), StandardCharsets.UTF_8)).results()
                .collect(Collectors.toMap((found) -> Integer.valueOf(found.group(2)), (found) -> found.group(1)));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
