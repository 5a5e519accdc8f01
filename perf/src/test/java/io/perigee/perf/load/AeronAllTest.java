package io.perigee.perf.load;

import io.aeron.archive.Archive;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The jar of the peers repeats Aeron's parts and Agrona. With equal copies, the order of a class path is free. */
class AeronAllTest
{
    @Test
    void shouldRepeatOnlyIdenticalClasses() throws Exception
    {
        final File peers = new File(Archive.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        int repeatedCount = 0;
        try (ZipFile all = new ZipFile(peers))
        {
            for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
            {
                if (entry.endsWith(".jar") && !peers.equals(new File(entry)))
                {
                    repeatedCount += compare(all, entry);
                }
            }
        }
        assertTrue(repeatedCount > 0, "the class path lacks Aeron's parts");
    }

    private static int compare(final ZipFile all, final String path) throws IOException
    {
        try (ZipFile jar = new ZipFile(path))
        {
            final List<? extends ZipEntry> repeated = jar.stream()
                .filter((entry) -> entry.getName().endsWith(".class") && null != all.getEntry(entry.getName()))
                .toList();
            repeated.forEach(
                (entry) -> assertEquals(entry.getCrc(), all.getEntry(entry.getName()).getCrc(), entry + " of " + path));
            return repeated.size();
        }
    }
}
