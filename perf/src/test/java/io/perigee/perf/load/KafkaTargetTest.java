package io.perigee.perf.load;

import io.perigee.perf.workload.Definition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KafkaTargetTest
{
    private static final int OPEN_AND_IN_FLIGHT = 6;

    @ParameterizedTest
    @CsvSource({"1, 16", "2, 16", "4, 16", "1, 1000", "64, 64"})
    void shouldGiveEachProducerMemoryForAllItsBatches(final int producers, final int partitions)
    {
        final Map<String, Object> config = atFullLoad(producers, partitions);

        final long needed = (long)(Integer)config.get("batch.size") * OPEN_AND_IN_FLIGHT * partitions;
        assertTrue(needed <= (Integer)config.get("buffer.memory"), config::toString);
    }

    @Test
    void shouldKeepTheLongestBatchesWhereTheyFit()
    {
        assertEquals(1024 * 1024, atFullLoad(1, 16).get("batch.size"));
    }

    private static Map<String, Object> atFullLoad(final int producers, final int partitions)
    {
        final String keys = "target=kafka,producerRate=max,producersPerTopic=" + producers;
        return KafkaTarget.producerConfig(new Definition(Path.of("plain")).with(keys).loads("").get(0), partitions);
    }
}
