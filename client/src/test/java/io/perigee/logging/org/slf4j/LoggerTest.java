package io.perigee.logging.org.slf4j;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogRecord;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

class LoggerTest
{
    @Test
    void shouldFillPlaceholdersAndPassOnTheFailure()
    {
        final List<LogRecord> records = new ArrayList<>();
        final java.util.logging.Logger target = java.util.logging.Logger.getLogger(LoggerTest.class.getName());
        target.setFilter((record) -> !records.add(record));
        final Exception failure = new Exception();

        LoggerFactory.getLogger(LoggerTest.class).warn("{} and {} but {}", "{}", 2, failure);

        assertEquals("{} and 2 but {}", records.get(0).getMessage());
        assertSame(failure, records.get(0).getThrown());
        target.setFilter(null);
    }
}
