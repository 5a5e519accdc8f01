package io.perigee.perf;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The JVM ignores a pattern of {@code scripts/support/compiler-commands} that a rename has left without a method. */
class CompilerCommandsTest
{
    /** Each JDK has at least one of these libraries for bytecode. */
    private static final List<String> ALTERNATIVES =
        List.of("jdk/internal/classfile/*.*", "jdk/internal/org/objectweb/*.*");
    /** The classes of the product, its libraries and the JDK's base module, with slashes. */
    private static final List<String> CLASSES = new ArrayList<>();

    @BeforeAll
    static void listClasses() throws IOException
    {
        try (ModuleReader base = ModuleFinder.ofSystem().find("java.base").orElseThrow().open())
        {
            add(base.list());
        }
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
        {
            final Path root = Path.of(entry);
            if (root.endsWith("classes") && Files.exists(root))
            {
                try (Stream<Path> files = Files.walk(root))
                {
                    add(files.map((file) -> root.relativize(file).toString()));
                }
            }
            else if (entry.endsWith(".jar") && !entry.endsWith("-tests.jar"))
            {
                try (ZipFile jar = new ZipFile(entry))
                {
                    add(jar.stream().map(ZipEntry::getName));
                }
            }
        }
    }

    @Test
    void shouldMatchMethodWithEachPattern() throws IOException
    {
        final List<String> patterns = Files.readAllLines(Path.of("../scripts/support/compiler-commands")).stream()
            .filter((line) -> !line.isBlank() && !line.startsWith("#") && !"quiet".equals(line))
            .map((line) -> line.split(" ")[1]).toList();

        assertTrue(patterns.stream().filter(ALTERNATIVES::contains).anyMatch(CompilerCommandsTest::matchesMethod));
        assertEquals(List.of(),
            patterns.stream().filter((pattern) -> !ALTERNATIVES.contains(pattern) && !matchesMethod(pattern)).toList(),
            "These patterns match no method. Give them the new names, or delete them");
    }

    @Test
    void shouldMatchOnlyCodeThatTheClassDeclares()
    {
        assertTrue(matchesMethod("java/util/Array*.trimTo*"));
        assertFalse(matchesMethod("java/util/ArrayList.trimTo"));
        assertFalse(matchesMethod("java/util/ArrayList.notify"));
        assertFalse(matchesMethod("java/util/List.size"));
        assertFalse(matchesMethod("java/*/ArrayList.size"));
    }

    private static void add(final Stream<String> files)
    {
        files.filter((file) -> file.endsWith(".class"))
            .forEach((file) -> CLASSES.add(file.substring(0, file.lastIndexOf('.'))));
    }

    private static boolean matchesMethod(final String pattern)
    {
        final String[] parts = pattern.split("\\.");
        return CLASSES.stream().filter(matcher(parts[0])).flatMap(CompilerCommandsTest::methodsOf)
            .anyMatch(matcher(parts[1]));
    }

    /** HotSpot accepts a star at the start and at the end of a name only. */
    private static Predicate<String> matcher(final String name)
    {
        return Pattern.compile((name.startsWith("*") ? ".*" : "") + Pattern.quote(name.replaceAll("^\\*|\\*$", "")) +
            (name.endsWith("*") ? ".*" : "")).asMatchPredicate();
    }

    private static Stream<String> methodsOf(final String className)
    {
        try
        {
            return Stream.of(ClassLoader.getSystemClassLoader().loadClass(className.replace('/', '.'))
                .getDeclaredMethods())
                .filter((method) -> !Modifier.isAbstract(method.getModifiers())).map((method) -> method.getName());
        }
        catch (final ClassNotFoundException | NoClassDefFoundError ignore)
        {
            return Stream.empty(); // The class needs an optional library.
        }
    }
}
