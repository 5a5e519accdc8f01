package io.perigee.transport.aeron;

import io.perigee.transport.ClientProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Describes the process of this JVM. It queries no name service, which could delay the start of a client. */
final class OwnProcess
{
    static final ClientProcess INSTANCE = new ClientProcess(hostName(), ProcessHandle.current().pid(),
        Objects.toString(OwnProcess.class.getPackage().getImplementationVersion(), ""));

    private OwnProcess()
    {
    }

    private static String hostName()
    {
        try
        {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        }
        catch (final IOException ignore)
        {
            // Brokers list the client under its address.
            return "";
        }
    }
}
