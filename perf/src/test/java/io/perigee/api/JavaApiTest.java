package io.perigee.api;

import io.perigee.client.annotation.Internal;
import io.perigee.transport.idle.Doorbell;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import javax.tools.ToolProvider;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Compiles a sample before and after changes, and checks which of them count as breaks.
 */
class JavaApiTest
{
    private static final String RELEASED = """
        public static final int LIMIT = 1;
        public interface Listener { void onA(); void onB(); }
        public static class Parent { }
        public static class Child extends Parent implements Runnable
        {
            public void run() { }
            public void send(java.util.List<String> keys) { }
            public void moved() { }
            public Parent parent() { return null; }
            protected void hook() { }
            public int hashCode() { return 1; }
            @Internal public void wire() { }
        }
        @Internal public static class Hidden { }
        """;

    @TempDir
    private Path directory;

    @Test
    void shouldReportChangesThatBreakPrograms() throws Exception
    {
        final Api changed = read(RELEASED
            .replace("LIMIT = 1", "LIMIT = 2")
            .replace("void onB();", "void onB(); @Internal void onC();")
            .replace("class Parent { }", "class Parent { protected Parent() { } }")
            .replace(" implements Runnable", "")
            .replace("public void run", "@Internal public void run")
            .replace("<String>", "<Integer>")
            .replace("moved()", "moved() throws Exception")
            .replace("protected void", "protected final void"));

        assertEquals(List.of(
            "gone: java client.Sample#LIMIT: int = 1 static",
            "gone: java client.Sample$Child is Runnable",
            "gone: java client.Sample$Child#hook(): void protected",
            "gone: java client.Sample$Child#moved(): void",
            "gone: java client.Sample$Child#run(): void",
            "gone: java client.Sample$Child#send(java.util.List<String>): void",
            "gone: java client.Sample$Parent#new()",
            "new: java client.Sample$Listener extendable requires onC()"),
            changed.breaks(read(RELEASED).unlisted(Set.of())));
    }

    @Test
    void shouldAcceptCompatibleChangesAndReportAdditions() throws Exception
    {
        final List<String> listed = read(RELEASED).unlisted(Set.of());
        final Api changed = read(RELEASED
            .replace("void onB();", "default void onB() { } default void onC() { }")
            .replace("public void moved() { }", "")
            .replace("class Parent { }", "class Parent { public void moved() { } }")
            .replace("protected void", "public void")
            .replace("public int hashCode() { return 1; }", "")
            .replace("Parent parent()", "<P extends Parent> P parent()")
            .replace("wire()", "wire(int other)")
            .replace("class Hidden { }", "class Hidden { public int count; }"));

        assertEquals(List.of(), changed.breaks(listed));
        assertEquals(List.of(
            "java client.Sample$Child#hook(): void",
            "java client.Sample$Child#parent(): P",
            "java client.Sample$Listener#onC(): void",
            "java client.Sample$Parent#moved(): void"),
            changed.unlisted(listed));
    }

    @Test
    void shouldListTypesThatMembersExpose() throws Exception
    {
        final String member = "public java.util.List<? extends io.perigee.transport.ServerTransport[]> all;";
        final String ofSecondHand = "java transport.idle.Doorbell#ring(): void";

        assertTrue(read(member).unlisted(Set.of()).contains(ofSecondHand));
        assertFalse(read("@Internal " + member).unlisted(Set.of()).contains(ofSecondHand));
    }

    private Api read(final String members) throws Exception
    {
        final Path output = Files.createTempDirectory(directory, "sample");
        final Path source = Files.writeString(output.resolve("Sample.java"),
            "package io.perigee.client; import " + Internal.class.getName() + ";" +
            "public class Sample {" + members + "}");
        final String classPath = System.getProperty("java.class.path");
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(
            null, null, null, "-proc:none", "-cp", classPath, "-d", output.toString(), source.toString()));

        try (URLClassLoader loader = new URLClassLoader(new URL[]{output.toUri().toURL()}, getClass().getClassLoader()))
        {
            final List<Class<?>> classes = List.of(loader.loadClass("io.perigee.client.Sample").getNestMembers());
            final ApiTypes types = new ApiTypes(classes, classes);
            final Api api = new Api();
            Stream.concat(classes.stream(), Stream.of(Doorbell.class)).filter(types::contains)
                .forEach(new JavaApi(api, types)::add);
            return api;
        }
    }
}
