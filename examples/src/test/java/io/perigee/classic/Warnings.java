package io.perigee.classic;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Collects the warnings of all clients while it is open.
 */
final class Warnings implements AutoCloseable
{
    private final Logger logger = Logger.getLogger("io.perigee.client");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    Warnings()
    {
        logger.setFilter((record) -> Level.WARNING != record.getLevel() || lines.add(record.getMessage()));
    }

    long count(final String text)
    {
        return lines.stream().filter((line) -> line.contains(text)).count();
    }

    @Override
    public void close()
    {
        logger.setFilter(null);
    }
}
