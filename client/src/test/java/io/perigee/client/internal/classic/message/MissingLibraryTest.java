package io.perigee.client.internal.classic.message;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHashFactory;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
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
    void shouldNotHandAConsumerABodyWhoseLibraryIsMissing() throws Exception
    {
        final URL[] jars = Stream.of(BodyCompression.class, ErrorCode.class, RecordView.class, HostNames.class,
            DirectBuffer.class).map((type) -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()))
        {
            final Object reader = loader.loadClass(MessageExtReader.class.getName()).getConstructor().newInstance();
            final Class<?> type = loader.loadClass(MessageClientExt.class.getName());
            final Object message = type.getConstructor().newInstance();
            type.getMethod("setBody", byte[].class).invoke(message, new byte[1]);
            loader.loadClass(MessageAccessor.class.getName())
                .getMethod("putProperty", loader.loadClass(Message.class.getName()), String.class, String.class)
                .invoke(null, message, MessageConst.PROPERTY_COMPRESSED, "LZ4:100");

            final String failure = assertThrows(InvocationTargetException.class,
                () -> reader.getClass().getMethod("restoreBody", type).invoke(reader, message)).getCause().toString();
            assertTrue(failure.contains("lz4-java"), failure);
        }
    }

    @Test
    void shouldReferToTheClassesThatLz4LoadsByName() throws Exception
    {
        final String classFile;
        try (InputStream input = BodyCompression.class.getResourceAsStream("BodyCompression.class"))
        {
            classFile = new String(input.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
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
