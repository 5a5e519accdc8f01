package io.perigee.faultlab.pods;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The steps of docs/containers.md. The logs of the pods stay after a failure. */
@Tag("system")
@Tag("long")
class RollingRestartSystemTest
{
    private static final String NAME_SERVERS =
        "perigee-nameserver-0.perigee-nameserver:9876,perigee-nameserver-1.perigee-nameserver:9876";
    private static final List<String> BROKERS = List.of("perigee-broker-2", "perigee-broker-1", "perigee-broker-0");
    private static final String CONSOLE = "perigee-console";
    private static final String GATEWAY = "perigee-gateway";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path home;

    @Test
    void shouldFailNoSendWhileEachMemberMovesToANewAddress() throws IOException
    {
        assumeTrue(Shell.isRoot() && Shell.has("ip"), "needs root and iproute2");
        Installation.create(home);
        try (Pods pods = new Pods(home, createSecrets()))
        {
            startAll(pods, List.of("perigee-nameserver-0", "perigee-nameserver-1"));
            startAll(pods, BROKERS);
            startAll(pods, List.of(GATEWAY, CONSOLE));
            pods.exec(CONSOLE, """
                set -e
                admin() { perigee "$@" --credentials /etc/credentials/admin.pem; }
                admin cluster health --wait 1m
                echo 'users.risk { read = [alerts], write = [alerts] }' | admin access apply /dev/stdin
                admin topics create alerts --queues 10
                """);
            final ChildProcess application = pods.run("application", JavaCommand.of(List.of("-XX:TieredStopAtLevel=1"),
                Application.class.getName(), List.of(NAME_SERVERS, home.resolve("risk.pem").toString())));
            application.awaitLine("ready", Pods.TIMEOUT);

            for (final String broker : BROKERS)
            {
                pods.delete(broker);
                startAll(pods, List.of(broker));
            }

            application.send("end");
            assertEquals(0, application.awaitExit(Pods.TIMEOUT), application::tail);
            System.out.println(application.lines());
            pods.awaitReady(GATEWAY);
        }
    }

    private static void startAll(final Pods pods, final List<String> names) throws IOException
    {
        for (final String name : names)
        {
            pods.start(name);
        }
        names.forEach(pods::awaitReady);
    }

    private Map<String, List<Path>> createSecrets()
    {
        Shell.run(List.of("bash", "-ec", """
            cd "$0"
            bin/perigee access init --cluster prod
            bin/perigee access issue nameserver ns --out nameserver.pem
            bin/perigee access issue broker b1 --out broker.pem
            bin/perigee access issue gateway g0 --out gateway.pem
            bin/perigee access issue user risk --out risk.pem
            echo "risk = $RANDOM$RANDOM-0123456789abcdef0123456789abcdef" > gateway.secrets
            echo "$RANDOM$RANDOM-0123456789abcdef0123456789abcdef" > console.token
            """, home.toString()));

        return Map.of(
            "perigee-nameserver", List.of(home.resolve("nameserver.pem")),
            "perigee-broker", List.of(home.resolve("broker.pem")),
            GATEWAY, List.of(home.resolve("gateway.pem"), home.resolve("gateway.secrets")),
            CONSOLE, List.of(home.resolve("admin.pem"), home.resolve("console.token")));
    }
}
