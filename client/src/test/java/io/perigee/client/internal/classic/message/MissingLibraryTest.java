package io.perigee.client.internal.classic.message;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHashFactory;
import org.junit.jupiter.api.Test;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MissingLibraryTest
{
    @Test
    void shouldNameTheLibraryThatIsMissing() throws Exception
    {
        final URL[] clientOnly = {BodyCompression.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(clientOnly, ClassLoader.getPlatformClassLoader()))
        {
            assertTrue(explain(loader, "LZ4:100").contains("lz4-java"));
            assertTrue(explain(loader, "ZSTD:100").contains("zstd-jni"));
            assertFalse(explain(loader, "ZLIB:100").contains("library"));
        }
        assertFalse(BodyCompression.explainFailure("LZ4:100").contains("library"));
    }

    @Test
    void shouldNameALibraryThatLacksACodec() throws Exception
    {
        final URL[] jars = Stream.of(BodyCompression.class, LZ4Factory.class)
            .map((type) -> type.getProtectionDomain().getCodeSource().getLocation()).toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())
        {
            @Override
            protected Class<?> findClass(final String name) throws ClassNotFoundException
            {
                return super.findClass(name.replace("LZ4JavaSafeCompressor", "Removed"));
            }
        })
        {
            assertTrue(explain(loader, "LZ4:100").contains("lz4-java"));
        }
    }

    @Test
    void shouldReferToTheClassesThatLz4LoadsByName() throws Exception
    {
        final String classFile = Files.readString(
            Path.of(BodyCompression.class.getResource("BodyCompression.class").toURI()), StandardCharsets.ISO_8859_1);
        final LZ4Factory codecs = LZ4Factory.safeInstance();
        for (final Object loaded : List.of(codecs.fastCompressor(), codecs.highCompressor(), codecs.safeDecompressor(),
            XXHashFactory.safeInstance().hash32(), XXHashFactory.safeInstance().hash64()))
        {
            assertTrue(classFile.contains(loaded.getClass().descriptorString()), loaded.toString());
        }
    }

    @Test
    void shouldFindATypeByItsName()
    {
        assertEquals(CompressionType.ZSTD, CompressionType.of(" zstd "));
        assertThrows(IllegalArgumentException.class, () -> CompressionType.of("gzip"));
    }

    private static String explain(final ClassLoader loader, final String mark) throws Exception
    {
        return (String)loader.loadClass(BodyCompression.class.getName())
            .getMethod("explainFailure", String.class).invoke(null, mark);
    }
}
