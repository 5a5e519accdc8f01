package io.perigee.perf;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class RigOptionsTest
{
    @ParameterizedTest
    @CsvSource({
        "--size 100, 50000, true",
        "--rate 10k, 10000, true",
        "--rate max, 0, false",
        "--window 1, 0, false",
        "--window 1 --rate 1k, 1000, true",
        "--window 2, 50000, true",
    })
    void shouldFollowASchedulePossibleWithTheWindow(final String line, final long rate, final boolean isOpenLoop)
    {
        final Options options = new Options();
        new CommandLine(options).parseArgs(line.split(" "));
        final LoadSettings settings = options.rig.toSettings(Workload.ACK);

        assertEquals(rate, settings.get(LoadKey.RATE));
        assertEquals(isOpenLoop, settings.isOpenLoop());
    }

    @ParameterizedTest
    @CsvSource({ "--secure, UDP", "--secure --api classic --replicas 3, UDP", "--secure --transport ipc, IPC" })
    void shouldCompareASecuredLoadWithTheSamePlainOne(final String line, final Carrier carrier)
    {
        final Options options = new Options();
        new CommandLine(options).parseArgs(line.split(" "));
        final LoadSettings secured = options.rig.toSettings(Workload.ACK);

        final LoadSettings plain = RigCommand.loads(options.rig, secured, secured).get(0);

        assertEquals(carrier, secured.get(LoadKey.CARRIER));
        assertEquals(secured.toJson().put("peer", "plain"), plain.toJson().put("secure", true));
        assertFalse(plain.has(LoadKey.SECURE));
    }

    @Command
    private static final class Options
    {
        @Mixin
        private RigOptions rig;
    }
}
