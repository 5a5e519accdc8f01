package io.perigee.example;

import javax.tools.ToolProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Programs of the manual or of {@code src/test/resources/released}, compiled against today's classes. They take the
 * place of today's examples, which have the same names.
 */
final class ReleasedPrograms extends URLClassLoader
{
    /** The programs of version 0.6. */
    static final Path DIRECTORY = Path.of("src/test/resources/released/0.6");

    private ReleasedPrograms(final Path classes) throws IOException
    {
        super(new URL[]{classes.toUri().toURL()}, ReleasedPrograms.class.getClassLoader());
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
