package io.perigee.process;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ProcessClusterTest
{
    private final List<ChildProcess> started = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void shouldStartAllMembersAgainIfOneDoesNotBecomeReady()
    {
        try (ProcessCluster cluster = new ProcessCluster(directory))
        {
            final List<ChildProcess> group =
                cluster.startTogether(3, (id) -> member(id, 1 != started.size()), 3, reasons::add);

            assertEquals(List.of("member 1 ended with 7 before it was ready"), reasons);
            assertEquals(started.subList(3, 6), group);
            assertEquals(group, started.stream().filter(ChildProcess::isAlive).toList());
        }

        assertTrue(started.stream().noneMatch(ChildProcess::isAlive));
    }

    @Test
    void shouldFailWithTheReasonOfTheLastStart()
    {
        final RunException exception = assertThrows(RunException.class,
            () -> new ProcessCluster(directory).startTogether(2, (id) -> member(id, 0 == id), 3, reasons::add));

        assertEquals("member 1 ended with 7 before it was ready", exception.getMessage());
        assertEquals(2, reasons.size());
        assertEquals(6, started.size());
        assertTrue(started.stream().noneMatch(ChildProcess::isAlive));
    }

    private ChildProcess member(final int id, final boolean isWell)
    {
        final List<String> command = List.of("sh", "-c", isWell ? "echo ready; exec cat" : "exit 7");
        final ChildProcess member = new ChildProcess("member " + id, command, directory.resolve(id + ".log"));
        started.add(member);
        return member;
    }
}
