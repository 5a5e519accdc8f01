package io.perigee.transport.tls;

import io.netty.internal.tcnative.Library;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The TLS of this process: BoringSSL if its jars are on the class path and can be loaded, otherwise that of the JDK.
 */
public final class TlsLibrary
{
    private static final TlsLibrary LOADED = load();

    private final TlsEngine.Factory factory;
    private final String obstacle;

    private TlsLibrary(final TlsEngine.Factory factory, final String obstacle)
    {
        this.factory = factory;
        this.obstacle = obstacle;
    }

    /** Why BoringSSL is not used, as a sentence without its full stop; null if it is used. */
    public static String obstacle()
    {
        return LOADED.obstacle;
    }

    static TlsEngine.Factory factory()
    {
        return LOADED.factory;
    }

    private static TlsLibrary load()
    {
        final String platform = System.getProperty("os.arch").replace("amd64", "x86_64").replace("ch64", "ch_64");
        final String name = "libnetty_tcnative_linux_" + platform + ".so";
        try (InputStream library = TlsLibrary.class.getResourceAsStream("/META-INF/native/" + name))
        {
            if (null == library)
            {
                return new TlsLibrary(
                    JdkEngine::new, "netty-tcnative-boringssl-static for linux-" + platform + " is missing");
            }
            if (!isLoadedByNetty())
            {
                loadCopy(library, name);
                Library.initialize();
            }
            return new TlsLibrary(BoringSslEngine.newFactory(), null);
        }
        catch (final Exception | LinkageError ex)
        {
            return new TlsLibrary(JdkEngine::new, "it cannot be loaded from java.io.tmpdir: " + ex.getMessage());
        }
    }

    /** An application's Netty must load the library first: a second copy would take over the methods of the first. */
    private static boolean isLoadedByNetty() throws ReflectiveOperationException
    {
        try
        {
            return (boolean)Class.forName("io.netty.handler.ssl.OpenSsl").getMethod("isAvailable").invoke(null);
        }
        catch (final ClassNotFoundException ex)
        {
            return false;
        }
    }

    @SuppressWarnings("restricted")
    private static void loadCopy(final InputStream library, final String name) throws IOException
    {
        final Path file = Files.createTempDirectory("perigee-tls").resolve(name).toAbsolutePath();
        try
        {
            Files.copy(library, file);
            System.load(file.toString());
        }
        finally
        {
            Files.deleteIfExists(file);
            Files.delete(file.getParent());
        }
    }
}
