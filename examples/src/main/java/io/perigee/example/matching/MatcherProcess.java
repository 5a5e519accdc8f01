package io.perigee.example.matching;

import io.perigee.client.ServiceInstance;
import io.perigee.example.ExampleSettings;

import java.io.IOException;
import java.nio.file.Path;

/** A {@link Matcher} in a JVM of its own, whose lines are printed here. */
final class MatcherProcess implements AutoCloseable
{
    final String label;

    private final Process process;
    private volatile String role = "";
    private volatile String book;

    MatcherProcess(final String label, final String service) throws IOException
    {
        this.label = label;
        process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED", "--enable-native-access=ALL-UNNAMED",
            "-cp", System.getProperty("java.class.path"), "-Dperigee.namesrv.addr=" + ExampleSettings.nameServers(),
            Matcher.class.getName(), service).redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
        new Thread(() -> process.inputReader().lines().forEach(this::onLine), label).start();
    }

    boolean is(final ServiceInstance.Role wanted)
    {
        return role.equals(wanted.name());
    }

    /** Null until it is printed. */
    String book()
    {
        return book;
    }

    /** As kill -9 does. */
    void kill()
    {
        process.toHandle().destroyForcibly();
    }

    @Override
    public void close()
    {
        kill();
    }

    private void onLine(final String line)
    {
        System.out.println("  " + label + " " + line);
        role = line.startsWith("is ") ? line.substring("is ".length()) : role;
        book = line.startsWith("has ") ? line.substring("has ".length()) : book;
    }
}
