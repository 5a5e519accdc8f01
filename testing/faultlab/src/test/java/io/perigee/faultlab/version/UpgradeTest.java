package io.perigee.faultlab.version;

import io.perigee.faultlab.version.UpgradeRig.Kind;
import io.perigee.process.ChildProcess;
import io.perigee.process.ProcessCluster;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static io.perigee.faultlab.version.NumberedSender.TOPIC;
import static io.perigee.faultlab.version.UpgradeRig.COPIES;
import static io.perigee.faultlab.version.UpgradeRig.FILLS;
import static io.perigee.faultlab.version.UpgradeRig.LOAD;
import static io.perigee.faultlab.version.UpgradeRig.TIMEOUT;
import static io.perigee.faultlab.version.UpgradeRig.Version.NEW;
import static io.perigee.faultlab.version.UpgradeRig.Version.OLD;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** Upgrades real processes of version 0.6 under load, as the changelog says. */
@Tag("system")
@Tag("long")
@Timeout(360)
class UpgradeTest
{
    /** A relay and a service need steps, which this record version brought. */
    private static final int STEPS_VERSION = 6;

    private static Release release;

    private final Map<Integer, ChildProcess> brokers = new HashMap<>();
    private final List<ChildProcess> clients = new ArrayList<>();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private UpgradeRig rig;
    private ChildProcess nameServer;

    @BeforeAll
    @Timeout(400)
    static void build() throws IOException
    {
        release = Release.build();
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(rig);
    }

    @ParameterizedTest
    @CsvSource({
        "ALONE, 6, false", "ALONE, 6, true", "ALONE, 1, true",
        "PAIR, 6, false", "PAIR, 6, true", "PAIR, 3, true",
        "GROUP, 6, false", "GROUP, 6, true", "GROUP, 3, true"})
    void shouldKeepEachMessageOnce(final Kind kind, final int recordVersion, final boolean isKilled)
    {
        startRelease(kind, recordVersion);
        if (isKilled)
        {
            // The brokers end with sends in flight.
            brokers.values().forEach(ChildProcess::kill);
        }

        clients.forEach((client) -> stop(client, isKilled));
        replaceNameServer(isKilled);
        // A slave comes before its master. A group serves while its last member is still old or down.
        for (int id = kind.brokerCount; id > (Kind.GROUP == kind ? 1 : 0); id--)
        {
            replaceBroker(id, isKilled);
        }
        final ChildProcess sender = rig.startSender(NEW);
        rig.awaitLoad(sender);
        if (Kind.GROUP == kind)
        {
            replaceBroker(1, isKilled);
        }
        rig.run(NEW, "cluster", "health", "--wait", "1m");

        assertGoesOn(sender);
    }

    @Test
    void shouldRefuseOldClients()
    {
        startRelease(Kind.ALONE, STEPS_VERSION);
        replaceNameServer(false);
        awaitRefusal(nameServer, "the program");
        replaceBroker(1, false);

        clients.forEach((client) -> awaitRefusal(client, "the program"));
        final ChildProcess pub = rig.command(OLD, "pub", TOPIC, "buy 1 at 0");
        assertNotEquals(0, pub.awaitExit(TIMEOUT));
        awaitRefusal(pub, "the program");

        clients.forEach(ChildProcess::terminate);
        assertGoesOn(rig.startSender(NEW));
    }

    @Test
    void shouldRefuseOldSlaveAtNewMaster()
    {
        startRelease(Kind.PAIR, STEPS_VERSION);
        clients.forEach(ChildProcess::terminate);
        replaceNameServer(false);
        replaceBroker(1, false);
        awaitRefusal(brokers.get(1), "the program");

        replaceBroker(2, false);
        assertGoesOn(rig.startSender(NEW));
    }

    @Test
    void shouldNameOldServersInNewProcesses()
    {
        startRelease(Kind.PAIR, STEPS_VERSION);
        final ChildProcess pub = rig.command(NEW, "pub", TOPIC, "buy 1 at 0");
        assertNotEquals(0, pub.awaitExit(TIMEOUT));
        awaitRefusal(pub, "NameServer");
        final ChildProcess relay = rig.startRelay(NEW);
        awaitRefusal(relay, "NameServer");
        relay.terminate();
        replaceBroker(2, false);
        awaitRefusal(brokers.get(2), "NameServer");

        clients.forEach(ChildProcess::terminate);
        replaceNameServer(false);
        replaceBroker(1, false);
        assertGoesOn(rig.startSender(NEW));
    }

    @Test
    void shouldNameOldMembersWhileTheirMajorityServes()
    {
        startRelease(Kind.GROUP, STEPS_VERSION);
        replaceBroker(3, false);
        awaitRefusal(brokers.get(3), "broker b0 at");
        rig.awaitLoad(clients.get(0));

        clients.forEach(ChildProcess::terminate);
        replaceNameServer(false);
        replaceBroker(2, false);
        replaceBroker(1, false);
        assertGoesOn(rig.startSender(NEW));
    }

    /** Wait for the sentence that names both versions and the fix. It calls the old side by the given words. */
    private void awaitRefusal(final ChildProcess process, final String oldSide)
    {
        final Pattern sentence = Pattern.compile(oldSide + "[^,]* speaks protocol 1 " +
            "\\(Perigee 0\\.6 or older\\) and .* speaks protocol \\d+ \\(Perigee [\\d.]+\\), so upgrade ");
        rig.await("refusal", () -> process.lines().stream().anyMatch(sentence.asPredicate()));
    }

    private void startRelease(final Kind kind, final int recordVersion)
    {
        rig = new UpgradeRig(release, directory, kind);
        nameServer = rig.startNameServer(OLD);
        for (int id = 1; id <= kind.brokerCount; id++)
        {
            brokers.put(id, rig.startBroker(OLD, id, limitTo(recordVersion)));
        }
        brokers.values().forEach(ProcessCluster::awaitReady);
        rig.createTopics();

        clients.add(rig.startSender(OLD));
        if (recordVersion >= STEPS_VERSION)
        {
            clients.addAll(List.of(rig.startRelay(OLD), rig.startService(OLD)));
            rig.run(OLD, "sub", COPIES, "--count", Integer.toString(LOAD));
            rig.run(OLD, "sub", FILLS, "--count", Integer.toString(LOAD));
        }
        rig.awaitLoad(clients.get(0));
    }

    private void replaceNameServer(final boolean isKilled)
    {
        stop(nameServer, isKilled);
        nameServer = rig.startNameServer(NEW);
    }

    private void replaceBroker(final int id, final boolean isKilled)
    {
        stop(brokers.get(id), isKilled);
        if (isKilled)
        {
            final File checkpoint = rig.data(id).resolve("checkpoint").toFile();
            final long writtenMs = checkpoint.lastModified();
            final ChildProcess first = rig.startBroker(NEW, id);
            rig.await("start", () -> checkpoint.lastModified() != writtenMs || first.hasLine("ready"));
            first.kill();
        }
        brokers.put(id, rig.startBroker(NEW, id));
    }

    /** The new relay and service continue after the old ones. Ends all clients and brokers. */
    private void assertGoesOn(final ChildProcess sender)
    {
        final List<ChildProcess> readers = List.of(rig.startRelay(NEW), rig.startService(NEW));
        rig.awaitLoad(sender);
        sender.terminate();
        rig.assertEachMessageOnce();

        readers.forEach(ChildProcess::terminate);
        brokers.values().forEach(ChildProcess::terminate);
        brokers.keySet().forEach(rig::assertIntact);
    }

    private static String limitTo(final int recordVersion)
    {
        return "-Dperigee.broker.max.record.version=" + (STEPS_VERSION == recordVersion ? 0 : recordVersion);
    }

    private static void stop(final ChildProcess process, final boolean isKilled)
    {
        if (isKilled)
        {
            process.kill();
        }
        else
        {
            process.terminate();
        }
    }
}
