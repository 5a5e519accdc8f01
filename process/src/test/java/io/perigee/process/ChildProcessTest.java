package io.perigee.process;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ChildProcessTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldEndAGuardedProcessWhenItsParentIsKilled()
    {
        final List<String> command =
            JavaCommand.of(List.of(), Parent.class.getName(), List.of(directory.resolve("child.log").toString()));
        try (ChildProcess parent = new ChildProcess("the parent", command, directory.resolve("parent.log")))
        {
            ProcessCluster.awaitReady(parent);
            final List<ProcessHandle> childAndGuard = ProcessHandle.of(parent.pid()).orElseThrow().children().toList();
            assertEquals(2, childAndGuard.size());

            parent.kill();

            // A process that nobody has collected yet counts as alive, but has no command.
            Await.until(() -> childAndGuard.stream().allMatch((process) -> process.info().command().isEmpty()));
        }
    }

    static final class Parent
    {
        public static void main(final String[] args) throws IOException
        {
            new ChildProcess("the child", List.of("tail", "-f", "/dev/null"), Path.of(args[0])).guarded();
            System.out.println("ready");
            System.in.readAllBytes();
        }
    }
}
