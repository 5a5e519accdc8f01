package io.perigee.gateway;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs {@link OldClientProgram} with the jars of RocketMQ 4.9.8, which the build has copied.
 */
@Tag("system")
class OldClientSystemTest
{
    @Test
    void shouldServeTheClientOfVersionFour(@TempDir final Path home)
    {
        final GatewayFixture fixture = GatewayFixture.shared();
        final List<String> command = JavaCommand.of(
            "target/rocketmq-4/*" + File.pathSeparator + System.getProperty("java.class.path"),
            List.of("-XX:TieredStopAtLevel=1", "-Duser.home=" + home, "-Drocketmq.namesrv.addr=" + fixture.address()),
            OldClientProgram.class.getName(), List.of(fixture.newTopic(2)));

        try (ChildProcess program = new ChildProcess("the old client", command, home.resolve("output")))
        {
            assertEquals(0, program.awaitExit(Duration.ofMinutes(2)), program::errors);
        }
    }
}
