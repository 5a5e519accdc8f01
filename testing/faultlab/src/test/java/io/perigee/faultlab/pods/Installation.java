package io.perigee.faultlab.pods;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A distribution for tests, which run before the real one is built. */
public final class Installation
{
    public static final Path CHECKOUT = Path.of("../..");

    /** Create {@code bin/perigee}, and {@code lib/all.jar} with the class path of this JVM. */
    public static void create(final Path home) throws IOException
    {
        Files.copy(CHECKOUT.resolve("LICENSE"), home.resolve("LICENSE"));
        final Path bin = Files.createDirectory(home.resolve("bin"));
        for (final String name : List.of("perigee", "support/java.sh", "support/compiler-commands"))
        {
            final Path file = CHECKOUT.resolve("scripts/" + name);
            Files.copy(file, bin.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }

        final Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map((entry) -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")));
        final Path libraries = Files.createDirectory(home.resolve("lib"));
        new JarOutputStream(Files.newOutputStream(libraries.resolve("all.jar")), manifest).close();
    }
}
