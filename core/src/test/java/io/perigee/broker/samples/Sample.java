package io.perigee.broker.samples;

import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Data directories that {@code core/src/test/samples/write} has made with a released version, and what that version
 * served from them. Immutable.
 */
public final class Sample
{
    /** The samples that need an upgrade. */
    public static final List<String> OLD_NAMES =
        List.of("format-1-stopped", "format-1-killed", "format-2-stopped", "format-2-killed");
    public static final Path DIRECTORY = Path.of("/data");
    static final int DEFAULT_PORT = 24100;

    private final Map<String, byte[]> files = new TreeMap<>();

    public Sample(final String name)
    {
        try (ZipInputStream zip = new ZipInputStream(Sample.class.getResourceAsStream("/samples/" + name + ".zip")))
        {
            for (ZipEntry entry = zip.getNextEntry(); null != entry; entry = zip.getNextEntry())
            {
                if (!entry.isDirectory())
                {
                    files.put(entry.getName(), zip.readAllBytes());
                }
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** A new disk with the directory of a broker, from 1 on, as {@link #DIRECTORY}. */
    public SimulatedStorageIo storage(final int broker)
    {
        final SimulatedStorageIo storage = new SimulatedStorageIo();
        final String prefix = broker + "/";
        files.forEach((name, content) ->
        {
            if (name.startsWith(prefix))
            {
                final Path path = DIRECTORY.resolve(name.substring(prefix.length()));
                storage.createDirectories(path.getParent(), true);
                try (StorageFile file = storage.create(path))
                {
                    file.write(0, ByteBuffer.wrap(content));
                    file.force(0, content.length);
                }
                storage.forceDirectory(path.getParent());
            }
        });
        return storage;
    }

    /** The lines of {@link Listing}. */
    public List<String> listing()
    {
        return new String(files.get("listing.txt"), StandardCharsets.UTF_8).lines().toList();
    }

    /** The port of the NameServer when the sample was written. The log of a Raft group has ports derived from it. */
    int port()
    {
        final byte[] text = files.get("port.txt");
        return null == text ? DEFAULT_PORT : Integer.parseInt(new String(text, StandardCharsets.US_ASCII).strip());
    }

    /** A file beside the directories of the brokers. */
    byte[] file(final String name)
    {
        return files.get(name).clone();
    }

    /** Store time of the last message, in ms since 1970. */
    public long endTimeMs()
    {
        return listing().stream().filter((line) -> line.startsWith("message "))
            .mapToLong((line) -> number(line, "stored")).max().orElseThrow();
    }

    /** The number after a word in a line of the listing. */
    static long number(final String line, final String word)
    {
        final List<String> words = List.of(line.split(" "));
        return Long.parseLong(words.get(words.indexOf(word) + 1));
    }
}
