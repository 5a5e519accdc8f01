package io.perigee.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The classes of one build of Perigee. Callers name them by text, so that the build can be that of a released version.
 */
final class Product
{
    static final String PREFIX = "io.perigee.";

    private static final List<String> ONE_CLASS_OF_EACH_MODULE = List.of(
        "settings.Setting", "journal.JournalContext", "protocol.ErrorCode", "broker.Broker", "client.PerigeeClient",
        "server.PerigeeServer", "perf.PerfCommand");

    private final Path checkout;
    private final ClassLoader loader;
    private final List<Class<?>> classes = new ArrayList<>();

    private Product(final Path checkout, final ClassLoader loader) throws IOException, URISyntaxException
    {
        this.checkout = checkout;
        this.loader = loader;
        final List<String> names = new ArrayList<>(ONE_CLASS_OF_EACH_MODULE);
        // Version 0.2 lacks these modules.
        Stream.of("gateway.Gateway", "testkit.Node")
            .filter((name) -> null != loader.getResource((PREFIX + name).replace('.', '/') + ".class"))
            .forEach(names::add);
        for (final String name : names)
        {
            final Path module = Path.of(type(name).getProtectionDomain().getCodeSource().getLocation().toURI());
            try (FileSystem jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module))
            {
                addClasses((null == jar ? module : jar.getPath("/")).resolve("io/perigee"));
            }
        }
    }

    static Product current() throws IOException, URISyntaxException
    {
        return new Product(Path.of(".."), Product.class.getClassLoader());
    }

    /** The distribution and the test kit in another checkout. It uses the libraries of this one. */
    static Product builtIn(final Path checkout) throws IOException, URISyntaxException
    {
        final List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.walk(checkout.resolve("dist/target/perigee"), 2))
        {
            for (final Path jar : files.filter((file) -> file.toString().endsWith(".jar")).toList())
            {
                jars.add(jar.toUri().toURL());
            }
        }
        // The distribution lacks the test kit and its simulator.
        for (final String module : List.of("testing/testkit", "journal", "transport-aeron", "core"))
        {
            jars.add(checkout.resolve(module).resolve("target/classes").toUri().toURL());
        }
        final ClassLoader libraries = new ClassLoader(ClassLoader.getPlatformClassLoader())
        {
            @Override
            protected Class<?> findClass(final String name) throws ClassNotFoundException
            {
                return name.startsWith(PREFIX) ? super.findClass(name) :
                    Product.class.getClassLoader().loadClass(name);
            }
        };
        return new Product(checkout, new URLClassLoader(jars.toArray(URL[]::new), libraries));
    }

    List<Class<?>> classes()
    {
        return classes;
    }

    String launcher() throws IOException
    {
        return Files.readString(checkout.resolve("scripts/perigee"));
    }

    /** A class, by its name after {@link #PREFIX}. */
    Class<?> type(final String name)
    {
        try
        {
            return Class.forName(PREFIX + name, false, loader);
        }
        catch (final ClassNotFoundException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    byte[] code(final Class<?> type)
    {
        try (InputStream in = loader.getResourceAsStream(type.getName().replace('.', '/') + ".class"))
        {
            return in.readAllBytes();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Calls a method of any visibility; a static one if the target is a class. */
    static Object call(final Object target, final String name, final Object... arguments)
        throws ReflectiveOperationException
    {
        final Class<?> type = target instanceof Class<?> owner ? owner : target.getClass();
        final Method method = Arrays.stream(type.getDeclaredMethods())
            .filter((found) -> name.equals(found.getName()) && arguments.length == found.getParameterCount())
            .findFirst().orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name));
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }

    static Object valueOf(final Field constant)
    {
        try
        {
            constant.setAccessible(true);
            return constant.get(null);
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private void addClasses(final Path root) throws IOException
    {
        try (Stream<Path> files = Files.walk(root))
        {
            files.map((file) -> root.relativize(file).toString())
                .filter((file) -> file.endsWith(".class") && !file.contains("jmh"))
                .map((file) -> file.substring(0, file.lastIndexOf('.')).replace('/', '.'))
                .forEach((name) -> classes.add(type(name)));
        }
    }
}
