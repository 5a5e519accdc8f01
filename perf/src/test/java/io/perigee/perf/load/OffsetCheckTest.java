package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OffsetCheckTest
{
    private static final int COUNT = 1_000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "E2E, 0, 0, ''",
        "E2E, 1, 0, other queues or offsets",
        "E2E, 0, 1, other queues or offsets",
        "ACK, 0, 0, ''",
        "ACK, -1, 0, a gap or a duplicate",
        "ACK, 0, 1, a gap or a duplicate",
    })
    void shouldFailARunWithOneWrongAcknowledgement(
        final Workload workload, final int offsetError, final int queueError, final String failure)
    {
        final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, workload).with(LoadKey.SIZE_BYTES, 16)
            .with(LoadKey.WINDOW, 4).with(LoadKey.IDLE, "yield").with(LoadKey.MESSAGES, (long)COUNT)
            .with(LoadKey.QUEUES, 2).with(LoadKey.RESULT_DIRECTORY, directory);

        final LoadResult result =
            new LoadRun(settings, new WrongTarget(settings, offsetError, queueError), new LoadControl()).run();

        assertEquals(COUNT, result.json().path("sent").asInt());
        assertTrue(result.failure().contains(failure), result.failure());
        assertEquals(List.of(!failure.isEmpty(), failure.isEmpty()),
            List.of(result.isFailed(), result.json().has("offsetsChecked")));
    }

    @ParameterizedTest
    @CsvSource({ "E2E", "ACK" })
    void shouldAcceptAnAcknowledgementThatSpansTopics(final Workload workload)
    {
        final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, workload).with(LoadKey.TOPICS, 2);
        final OffsetCheck check = new OffsetCheck(settings, new Traffic(settings));
        final long read = OffsetCheck.term(0, 0, 0) + OffsetCheck.term(1, 1, 0) + OffsetCheck.term(2, 0, 1) +
            OffsetCheck.term(3, 1, 1);

        // Offset 0 of the second topic is followed by offset 1 of the first.
        final long acknowledged = check.ofAcknowledged(0, 1, 0, 0) + check.ofAcknowledged(1, 2, 0, 0) +
            check.ofAcknowledged(3, 1, 0, 1);

        assertEquals(Workload.E2E == workload ? read : 0, acknowledged);
    }

    /** Delivers every message rightly, but adds errors to one acknowledgement. */
    private static final class WrongTarget extends LoadTarget
    {
        private final Queue<byte[]> log = new ConcurrentLinkedQueue<>();
        private final int offsetError;
        private final int queueError;

        WrongTarget(final LoadSettings settings, final int offsetError, final int queueError)
        {
            super(settings);
            this.offsetError = offsetError;
            this.queueError = queueError;
        }

        @Override
        LoadPublisher newPublisher(final AckListener ackListener)
        {
            return new ThreadedPublisher(ackListener)
            {
                @Override
                void send(final long sequence, final byte[] body, final long stampNs)
                {
                    final int times = COUNT / 2 == sequence ? 1 : 0;
                    log.add(body);
                    onStored(sequence, stampNs, traffic.queue(sequence) + times * queueError,
                        sequence / 2 + (long)times * offsetError);
                }

                @Override
                public void close()
                {
                }
            };
        }

        @Override
        LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
        {
            return new LoadSubscriber()
            {
                @Override
                public int poll(final int limit)
                {
                    final byte[] body = log.poll();
                    if (null == body)
                    {
                        return 0;
                    }
                    final long sequence = Traffic.sequence(body);
                    handler.onStored(traffic.queue(sequence), sequence / 2, new UnsafeBuffer(body), 0, body.length);
                    return 1;
                }

                @Override
                public void close()
                {
                }
            };
        }
    }
}
