package io.perigee.transport.aeron.driver;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.process.Deadline;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.aeron.segmentation.SegmentSocket;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import static io.aeron.driver.status.SystemCounterDescriptor.BYTES_RECEIVED;
import static io.aeron.driver.status.SystemCounterDescriptor.INVALID_PACKETS;
import static io.aeron.driver.status.SystemCounterDescriptor.STATUS_MESSAGES_RECEIVED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sends datagrams to the socket of a media driver, and counts the steps in which the driver empties it. */
class SocketBacklogTest
{
    private static final String HOST = "127.0.0.1";
    private static final int DATAGRAMS = 100;
    private static final int FEW_STEPS = DATAGRAMS / 4;
    private static final int STREAM_ID = 1;
    private static final int STREAMS = 32;
    private static final int TERM_LENGTH = 64 * 1024;
    private static final int FRAME_LENGTH = 64;

    private final UdpOptions options = EmbeddedDriver.udpOptions(UdpSegmentation.AUTO);
    private MediaDriver driver;
    private Aeron aeron;
    private DatagramChannel peer;
    private long sentBytes;

    @BeforeEach
    void before(@TempDir final Path directory) throws IOException
    {
        driver = MediaDriver.launch(AeronVersions.withoutAsyncThread(new MediaDriver.Context())
            .aeronDirectoryName(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.INVOKER)
            .publicationTermBufferLength(TERM_LENGTH)
            .receiveChannelEndpointSupplier((channel, dispatcher, status, context) ->
                new CheckedReceiveEndpoint(channel, dispatcher, status, context).use(null, options))
            .sendChannelEndpointSupplier((channel, status, context) -> new CheckedSendEndpoint(
                channel, status, context, new PathTable(context.errorHandler()), UdpOptions.OFF)));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true).driverAgentInvoker(driver.sharedAgentInvoker()));
        peer = DatagramChannel.open().bind(new InetSocketAddress(HOST, 0));
    }

    @AfterEach
    void after()
    {
        CloseHelper.closeAll(peer, aeron, driver);
    }

    @Test
    void shouldReadShortFramesAndSetupsInFewStepsAndStillCheckThem() throws IOException
    {
        final Subscription subscription = connect();

        for (int i = 0; i < DATAGRAMS; i++)
        {
            if (DATAGRAMS / 2 == i)
            {
                send(setup(1));
                send(data(i).frameLength(2 * FRAME_LENGTH));
            }
            send(data(i));
        }

        final int steps = stepUntil(() -> sentBytes == count(BYTES_RECEIVED));
        assertTrue(steps <= FEW_STEPS, steps + " steps");
        assertEquals(1, count(INVALID_PACKETS));
        stepUntil(() -> 2 == subscription.imageCount());
        assertEquals(IntStream.range(0, DATAGRAMS).boxed().toList(), numbersOf(subscription));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldReadThePaddedDatagramsOfACallAtOnce() throws IOException
    {
        final Subscription subscription = connect();
        final int segmentLength = 4 * FRAME_LENGTH;
        final ByteBuffer datagrams = ByteBuffer.allocate(FEW_STEPS * segmentLength);
        IntStream.range(0, FEW_STEPS).forEach((i) -> datagrams.position(i * segmentLength).put(data(i).byteBuffer()));
        new SegmentSocket(options).send(peer, datagrams.clear(), segmentLength, null);

        stepUntil(() -> count(BYTES_RECEIVED) > sentBytes);
        assertEquals(IntStream.range(0, FEW_STEPS).boxed().toList(), numbersOf(subscription));
        assertEquals(0, count(INVALID_PACKETS));
    }

    @Test
    void shouldTakeTheNewFramesOfAReadThatStartsWithKnownOnes() throws IOException
    {
        final Subscription subscription = connect();
        sendJoined(0, 1, 2);
        sendJoined(1, 2, 3, 4);
        sendJoined(7, 8, 9);
        sendJoined(4, 5, 6);

        stepUntil(() -> sentBytes == count(BYTES_RECEIVED));
        assertEquals(IntStream.range(0, 10).boxed().toList(), numbersOf(subscription));
    }

    @Test
    void shouldReturnOneEchoForARead() throws IOException
    {
        connect();
        final ByteBuffer requests = ByteBuffer.allocate(10 * FRAME_LENGTH);
        for (int offset = 0; offset < requests.capacity(); offset += FRAME_LENGTH)
        {
            new HeaderFlyweight(requests.slice(offset, FRAME_LENGTH))
                .flags((short)2).headerType(HeaderFlyweight.HDR_TYPE_EXT).frameLength(FRAME_LENGTH);
        }
        sentBytes += peer.write(requests);
        stepUntil(() -> sentBytes == count(BYTES_RECEIVED));

        int echoCount = 0;
        peer.configureBlocking(false);
        while (peer.read(requests.clear()) > 0)
        {
            echoCount += HeaderFlyweight.HDR_TYPE_EXT == new HeaderFlyweight(requests).headerType() ? 1 : 0;
        }
        assertEquals(1, echoCount);
    }

    @Test
    void shouldReadTheStatusMessagesOfManyStreamsInFewSteps() throws IOException
    {
        final String channel = "aeron:udp?endpoint=" + HOST + ":" + peer.socket().getLocalPort();
        final List<? extends Publication> streams =
            IntStream.range(0, STREAMS).mapToObj((i) -> aeron.addExclusivePublication(channel, STREAM_ID)).toList();
        stepUntil(() -> !streams.get(0).localSocketAddresses().isEmpty());
        aimAt(streams.get(0).localSocketAddresses().get(0));

        for (int i = 0; i < DATAGRAMS; i++)
        {
            send(status(streams.get(i * STREAMS / DATAGRAMS)));
        }

        final int steps = stepUntil(() -> DATAGRAMS == count(STATUS_MESSAGES_RECEIVED));
        assertTrue(steps <= FEW_STEPS, steps + " steps");
        stepUntil(() -> streams.stream().allMatch(Publication::isConnected));
    }

    /** Each of these would raise the sender's limit for good, or show a receiver that cannot exist. */
    @ParameterizedTest
    @CsvSource({"0, 32800, 128", "1, 0, 128", "-1, 32736, 128", "65536, 0, 128", "0, 0, 2147483647", "0, 0, -1"})
    void shouldDropAStatusMessageFarFromTheSendersPosition(final int termCount, final int termOffset, final int window)
        throws IOException
    {
        final Publication stream = publish();

        send(status(stream, termCount, termOffset, window));
        stepUntil(() -> 1 == count(INVALID_PACKETS) + count(STATUS_MESSAGES_RECEIVED));
        assertEquals(1, count(INVALID_PACKETS));
        assertFalse(stream.isConnected());

        send(status(stream));
        stepUntil(stream::isConnected);
    }

    private Publication publish() throws IOException
    {
        final Publication stream = aeron.addExclusivePublication(
            "aeron:udp?endpoint=" + HOST + ":" + peer.socket().getLocalPort(), STREAM_ID);
        stepUntil(() -> !stream.localSocketAddresses().isEmpty());
        aimAt(stream.localSocketAddresses().get(0));
        return stream;
    }

    private Subscription connect() throws IOException
    {
        final Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=" + HOST + ":0", STREAM_ID);
        stepUntil(() -> null != subscription.resolvedEndpoint());
        aimAt(subscription.resolvedEndpoint());
        send(setup(0));
        stepUntil(subscription::isConnected);
        return subscription;
    }

    private static List<Integer> numbersOf(final Subscription subscription)
    {
        final List<Integer> numbers = new ArrayList<>();
        subscription.poll((buffer, offset, length, header) -> numbers.add(buffer.getInt(offset)), Integer.MAX_VALUE);
        return numbers;
    }

    private static HeaderFlyweight setup(final int sessionId)
    {
        return new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH))
            .sessionId(sessionId).streamId(STREAM_ID).termLength(TERM_LENGTH).mtuLength(1408)
            .headerType(HeaderFlyweight.HDR_TYPE_SETUP).frameLength(SetupFlyweight.HEADER_LENGTH);
    }

    private static HeaderFlyweight data(final int number)
    {
        final DataHeaderFlyweight frame = new DataHeaderFlyweight(ByteBuffer.allocate(FRAME_LENGTH));
        frame.putInt(DataHeaderFlyweight.HEADER_LENGTH, number);
        return frame.streamId(STREAM_ID).termOffset(number * FRAME_LENGTH)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA).frameLength(FRAME_LENGTH);
    }

    private static HeaderFlyweight status(final Publication stream)
    {
        return status(stream, 0, 0, TERM_LENGTH / 2);
    }

    private static HeaderFlyweight status(
        final Publication stream, final int termCount, final int termOffset, final int windowLength)
    {
        return new StatusMessageFlyweight(ByteBuffer.allocate(StatusMessageFlyweight.HEADER_LENGTH))
            .sessionId(stream.sessionId()).streamId(STREAM_ID).consumptionTermId(stream.initialTermId() + termCount)
            .consumptionTermOffset(termOffset).receiverWindowLength(windowLength)
            .headerType(HeaderFlyweight.HDR_TYPE_SM).frameLength(StatusMessageFlyweight.HEADER_LENGTH);
    }

    private void aimAt(final String endpoint) throws IOException
    {
        peer.connect(new InetSocketAddress(HOST, Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1))));
    }

    private void send(final HeaderFlyweight frame) throws IOException
    {
        sentBytes += peer.write(frame.byteBuffer());
    }

    private void sendJoined(final int... numbers) throws IOException
    {
        final ByteBuffer joined = ByteBuffer.allocate(numbers.length * FRAME_LENGTH);
        IntStream.of(numbers).forEach((number) -> joined.put(data(number).byteBuffer()));
        sentBytes += peer.write(joined.flip());
    }

    private long count(final SystemCounterDescriptor counter)
    {
        return driver.context().systemCounters().get(counter).get();
    }

    private int stepUntil(final BooleanSupplier isDone)
    {
        final int[] steps = { 0 };
        assertTrue(Deadline.after(Duration.ofSeconds(10)).await(() ->
        {
            steps[0]++;
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
            return isDone.getAsBoolean();
        }));
        return steps[0];
    }
}
