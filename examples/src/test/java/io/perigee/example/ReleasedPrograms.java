package io.perigee.example;

import javax.tools.ToolProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Programs of the manual or of {@code src/test/resources/released}, compiled against today's classes. They take the
 * place of today's examples, which have the same names.
 */
final class ReleasedPrograms extends URLClassLoader
{
    /** The one program with a fixed NameServer gets that of the test. */
    private static final String FIXED_NAMESERVER = "setNamesrvAddr(\"127.0.0.1:9876\")";

    private ReleasedPrograms(final Path classes) throws IOException
    {
        super(new URL[]{classes.toUri().toURL()}, ReleasedPrograms.class.getClassLoader());
    }

    static ReleasedPrograms compile(final String name, final String nameServer, final Path directory) throws Exception
    {
        final List<Path> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of(ReleasedPrograms.class.getResource("/released/" + name).toURI())))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                final String source =
                    Files.readString(file).replace(FIXED_NAMESERVER, "setNamesrvAddr(\"" + nameServer + "\")");
                final Path copy = directory.resolve(file.getFileName().toString().replace(".txt", ""));
                sources.add(Files.writeString(copy, source));
            }
        }
        return compile(sources, directory);
    }

    static ReleasedPrograms compile(final List<Path> sources, final Path directory) throws IOException
    {
        final List<String> arguments = new ArrayList<>(List.of(
            "-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", directory.toString()));
        sources.forEach((source) -> arguments.add(source.toString()));
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new)),
            () -> errors.toString(StandardCharsets.UTF_8));

        return new ReleasedPrograms(directory);
    }

    /** Run a main method, and return the lines that the process printed during it. */
    List<String> run(final String className, final String... args) throws Exception
    {
        final PrintStream before = System.out;
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try
        {
            loadClass(className).getMethod("main", String[].class).invoke(null, (Object)args);
        }
        finally
        {
            System.setOut(before);
        }

        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException
    {
        if (null == findResource(name.replace('.', '/') + ".class"))
        {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);
            return null == loaded ? findClass(name) : loaded;
        }
    }
}
