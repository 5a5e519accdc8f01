package io.perigee.server;

import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

class RocketMqSettingsTest
{
    /** The settings for which RocketMQ's broker.conf and namesrv.conf have no key. */
    private static final String PERIGEE_ONLY = String.join("|",
        "(client|gateway|driver|transport)\\..*", "cores", "security.mode", "raft.election.timeout",
        "broker.(idle.strategy|slow.client.timeout|checkpoint.length|large.messages|trace.interval|admin.token)",
        "broker.(slave.absence|cores|warm.up|shared\\..*)", "(broker|nameserver).max.*", "nameserver.revoked",
        "journal.(retention.length|disk.reserve|scrub.interval|accept.loss.from|direct.io)");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        diskMaxUsedSpaceRatio=98                            | journal.disk.hurry.percent=95
        diskSpaceCleanForciblyRatio=95                      | journal.disk.delete.percent=85
        diskSpaceWarningLevelRatio=70                       | journal.disk.refuse.percent=70
        defaultTopicQueueNums=4 autoCreateTopicEnable=false | broker.auto.create.queues=0
        autoCreateTopicEnable=false defaultTopicQueueNums=4 | broker.auto.create.queues=0
        autoCreateTopicEnable=true defaultTopicQueueNums=16 | broker.auto.create.queues=16
        autoCreateTopicEnable=true                          | broker.auto.create.queues=4
        defaultTopicQueueNums=2048                          | broker.auto.create.queues=1024
        brokerRole=SYNC_MASTER                              | broker.required.slaves=1, broker.role=master
        brokerRole=SYNC_MASTER inSyncReplicas=3             | broker.required.slaves=2, broker.role=master
        brokerRole=ASYNC_MASTER inSyncReplicas=2            | broker.role=master
        brokerRole=SLAVE enableDLegerCommitLog=true         | ''
        mapedFileSizeCommitLog=134217728 mappedFileSizeCommitLog=67108864 | journal.segment.length=67108864
        mappedFileSizeCommitLog=1048576                     | journal.segment.length=8388608
        maxMessageSize=67108864 | broker.max.message.length=67108864, journal.segment.length=134217728
        brokerIP1=192.0.2.1 | transport.advertised.host=192.0.2.1, transport.bind.host=0.0.0.0
        brokerIP1=127.0.0.1                                 | transport.advertised.host=127.0.0.1
        bindAddress=0.0.0.0                                 | ''
        metricsPromExporterHost=localhost metricsPromExporterPort=5557 | http.address=localhost:5557
        brokerName=mq.east                                  | broker.name=mq-east
        registerNameServerPeriod=100                        | registration.beat.interval=10000ms
        scanNotActiveBrokerInterval=600000                  | nameserver.scan.interval=120000ms
        storePathRootDir=/a"b                               | journal.directory=/a"b
        cleanResourceInterval=10000 diskMaxUsedSpaceRatio=x | ''
        cleanFileForciblyEnable=false diskSpaceCleanForciblyRatio=80 | journal.disk.delete.percent=100
        cleanFileForciblyEnable=true diskSpaceCleanForciblyRatio=80  | journal.disk.delete.percent=80
        brokerRole=SLAVE asyncLearner=true                  | broker.role=mirror
        slaveReadEnable=false enablePropertyFilter=true     | broker.slave.read.lag=0
        transactionTimeOut=6000                             | broker.transaction.timeout=6000ms
        transactionCheckInterval=30000                      | broker.transaction.check.interval=30000ms
        transactionCheckMax=5                               | broker.transaction.max.checks=5
        brokerName= storePathRootDir=""                     | ''
        aclEnable=true authenticationEnabled=true           | ''
        """)
    void shouldTranslateKeysThatDependOnEachOther(final String lines, final String expected) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("broker.conf"), lines.replace(' ', '\n'));
        final String answer = assertThrows(CommandException.class, () -> ConfigFile.read(file, (text) -> {})).hint();

        Files.writeString(file, answer);
        assertEquals("{" + expected + "}",
            new TreeMap<>(ConfigFile.read(file, (warning) -> fail(warning))).toString().replace("perigee.", ""),
            answer);
    }

    @Test
    void shouldNameEverySettingThatRocketMqHasToo()
    {
        final String table = wholeTable();

        assertEquals(List.of(), KnownSettings.names().stream()
            .filter((name) -> !name.matches("perigee\\.(" + PERIGEE_ONLY + ")") && !table.contains(name)).toList(),
            "Add RocketMQ's key to RocketMqSettings, or the setting to PERIGEE_ONLY");
    }

    @Test
    void shouldNameOnlyCommandsThatExist() throws IOException
    {
        final String commands = Files.readString(Path.of("..", "docs", "reference", "commands.md"));

        Pattern.compile("'perigee ([^']+)'").matcher(wholeTable()).results()
            .forEach((command) -> assertTrue(commands.contains(command.group(1)), command.group()));
    }

    private static String wholeTable()
    {
        return RocketMqSettings.keys().stream().map((key) -> RocketMqSettings.translate(Map.of(key, "1")))
            .collect(Collectors.joining("\n"));
    }
}
