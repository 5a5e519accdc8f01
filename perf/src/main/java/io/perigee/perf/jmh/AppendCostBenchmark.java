package io.perigee.perf.jmh;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.process.TemporaryDirectory;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * The cost of a message in the journal, and the least possible cost: a copy of as many bytes into the same mapped
 * pages, and their CRC32C. Pages are prepared and touched before, as housekeeping does it. {@code perf append} runs
 * both and prints their ratio.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 100)
@Measurement(iterations = 200)
@Fork(value = 1, jvmArgsAppend = {"--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED"})
public class AppendCostBenchmark
{
    /** Length of a message's body in bytes. */
    public static final int BODY_LENGTH = 100;
    /** Length of its record in bytes. */
    public static final int RECORD_LENGTH = RecordLayout.recordLength(BODY_LENGTH);

    /** Fills the prepared pages of the consume queues, which housekeeping writes to files. */
    private static final int MESSAGES = 6_000;
    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;

    private final CRC32C crc32c = new CRC32C();
    private TemporaryDirectory directory;
    private CommitLog log;
    private LogAppender appender;
    private ConsumeQueueStore store;
    private ConsumeQueue queue;
    private UnsafeBuffer body;
    private UnsafeBuffer record;
    private long queueOffset;

    /** Create a log with a queue. */
    @Setup(Level.Trial)
    public void open()
    {
        directory = new TemporaryDirectory("jmh");
        final JournalContext context =
            new JournalContext()
                .set(JournalContext.DIRECTORY, directory.path())
                .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH);
        log = CommitLog.open(context, (verifiedFrom, minPosition, endPosition) -> endPosition);
        store = ConsumeQueueStore.open(context);
        queue = store.queue("benchmark", 1, 0);
        appender = log.appender();
        appender.term(1);
        body = new UnsafeBuffer(new byte[BODY_LENGTH]);
        record = new UnsafeBuffer(new byte[RECORD_LENGTH]);
    }

    /** Do the work of housekeeping: fill and touch pages ahead, write pages of the queue. */
    @Setup(Level.Iteration)
    public void prepare()
    {
        while (log.preparer().doWork(System.nanoTime()) + store.doWork() > 0)
        {
            Thread.onSpinWait();
        }
    }

    /** Delete the log. */
    @TearDown(Level.Trial)
    public void close()
    {
        store.close();
        log.close();
        directory.close();
    }

    /**
     * Header, chained checksum, copy into the log, entry in a consume queue.
     *
     * @return end of the log.
     */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public long append()
    {
        long position = appender.appendPosition();
        for (int i = 0; i < MESSAGES; i++)
        {
            final long begin = position;
            position = append(queueOffset);
            if (!queue.append(queueOffset, begin, RECORD_LENGTH, 0))
            {
                throw new IllegalStateException("the prepared pages of the queue are too few");
            }
            queueOffset++;
        }
        return position;
    }

    /** Copy and checksum of as many bytes, into pages of the log. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public long bare(final BareSpace space)
    {
        final UnsafeBuffer buffer = space.buffer;
        long checksum = 0;
        for (int i = 0, offset = space.offset; i < MESSAGES; i++, offset += RECORD_LENGTH)
        {
            buffer.putBytes(offset, record, 0, RECORD_LENGTH);
            crc32c.reset();
            space.view.limit(offset + RECORD_LENGTH).position(offset);
            crc32c.update(space.view);
            checksum = crc32c.getValue();
        }
        return checksum;
    }

    /** The body of one large record, whose pages are as fresh as those of an append. */
    @State(Scope.Thread)
    public static class BareSpace
    {
        private static final int LENGTH = MESSAGES * RECORD_LENGTH;

        private LogAppender appender;
        private UnsafeBuffer buffer;
        private ByteBuffer view;
        private int offset;

        /**
         * Claim the body.
         *
         * @param benchmark with the log.
         */
        @Setup(Level.Iteration)
        public void claim(final AppendCostBenchmark benchmark)
        {
            appender = benchmark.appender;
            offset = appender.claim(LENGTH) + RecordLayout.HEADER_LENGTH;
            buffer = appender.buffer();
            view = buffer.byteBuffer().duplicate();
        }

        /** Publish the record. */
        @TearDown(Level.Iteration)
        public void publish()
        {
            writeHeader(appender, 0);
            appender.publish(0);
        }
    }

    private long append(final long number)
    {
        final int offset = appender.claim(BODY_LENGTH);
        if (LogAppender.NOT_READY == offset)
        {
            throw new IllegalStateException("the prepared segments are too small");
        }

        writeHeader(appender, number);
        appender.buffer().putBytes(offset + RecordLayout.HEADER_LENGTH, body, 0, BODY_LENGTH);
        return appender.publish(0);
    }

    private static void writeHeader(final LogAppender appender, final long number)
    {
        appender.header().type(RecordType.MESSAGE)
            .termAndTopic(1, 1)
            .queueOffset(number)
            .storeTimestampAndQueue(number, 0)
            .tagHashAndUserFlag(0, 0)
            .bornDelayAndLengths(0, 0, 0);
    }
}
