package io.perigee;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The dependencies that DESIGN allows between packages.
 */
abstract class ArchitectureTest
{
    private static final String INTERNAL = "io.perigee.client.internal";
    private static final String GATEWAY = "io.perigee.gateway..";
    private static final String[] CLIENT = {"io.perigee.client..", "io.perigee.common..", "io.perigee.remoting.."};
    private static final String SIMULATED_STORAGE = "io.perigee.journal.storage.Simulated.*";
    private static final String[] CORE =
    {
        "io.perigee.pipeline..",
        "io.perigee.raft..",
        "io.perigee.replication..",
        "io.perigee.broker..",
        "io.perigee.nameserver.."
    };

    @Test
    void shouldKeepSettingsIndependent()
    {
        check(classes().that().resideInAPackage("io.perigee.settings")
            .should().onlyDependOnClassesThat().resideInAnyPackage("io.perigee.settings", "java..")
            .because("every other module declares its settings with them"));
    }

    @Test
    void shouldPlaceKeysAmongTheQueuesOfAllBrokers()
    {
        // The commands use the public API, with the queues of all brokers.
        check(noClasses().that()
            .resideInAnyPackage("io.perigee.client..", "io.perigee.gateway..", "io.perigee.server..")
            .and().haveNameNotMatching(".*\\.(KeyQueues|KeyRoute|MessageTemplate|TargetQueues|TestMessage)")
            .should().accessClassesThat().haveSimpleName("KeyQueues")
            .because("a sender gets the queue of a key from KeyRoute or from PublishedTopic.queueOfKey"));
        check(noClasses().that().haveNameNotMatching(".*\\.(TopicLookup|KeyRoutes)")
            .should().callMethod("io.perigee.client.internal.shared.KeyRoute", "withinBroker",
            "org.agrona.DirectBuffer", "int", "int", "int")
            .because("only these check that no other broker has queues for last values of the topic"));
    }

    @Test
    void shouldKeepJournalIndependent()
    {
        check(classes().that().resideInAPackage("io.perigee.journal..")
            .should().onlyDependOnClassesThat()
            .resideInAnyPackage(
                "io.perigee.journal..", "io.perigee.settings", "org.agrona..", "java..")
            .because("the journal does not depend on Aeron, Disruptor or the broker"));
    }

    @Test
    void shouldLayerTheJournal()
    {
        check(layeredArchitecture().consideringOnlyDependenciesInAnyPackage("io.perigee.journal..")
            .layer("upgrade").definedBy("io.perigee.journal.upgrade")
            .layer("inspect").definedBy("io.perigee.journal.inspect")
            .layer("replica").definedBy("io.perigee.journal.replica")
            .layer("queue").definedBy("io.perigee.journal.queue")
            .layer("index").definedBy("io.perigee.journal.index")
            .layer("log").definedBy("io.perigee.journal.log")
            .layer("checkpoint").definedBy("io.perigee.journal.checkpoint")
            .whereLayer("upgrade").mayNotBeAccessedByAnyLayer()
            .whereLayer("inspect").mayOnlyBeAccessedByLayers("upgrade")
            .whereLayer("queue").mayOnlyBeAccessedByLayers("upgrade", "inspect")
            .whereLayer("index").mayOnlyBeAccessedByLayers("inspect")
            .whereLayer("log").mayOnlyBeAccessedByLayers("upgrade", "inspect", "replica", "queue", "index")
            .whereLayer("checkpoint").mayOnlyBeAccessedByLayers("upgrade", "inspect", "replica", "log"));
    }

    @Test
    void shouldKeepOldFormatsOffTheDataPath()
    {
        check(noClasses().that(not(name("io.perigee.broker.BrokerLauncher"))).and().resideOutsideOfPackages(
            "io.perigee.journal.upgrade", "io.perigee.server.command..", "io.perigee.faultlab..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.journal.upgrade")
            .because("a directory is upgraded before a broker opens it"));
    }

    @Test
    void shouldUseOnlyTheApiOfTheJournal()
    {
        check(noClasses().that().resideOutsideOfPackages("io.perigee.journal..", "io.perigee.faultlab..")
            .should().dependOnClassesThat(resideInAPackage("io.perigee.journal..")
            .and(not(ProductionCode.JOURNAL_API))));
    }

    @Test
    void shouldKeepPlatformIndependent()
    {
        check(classes().that().resideInAPackage("io.perigee.platform..").should().onlyDependOnClassesThat()
            .resideInAnyPackage("io.perigee.platform..", "io.perigee.settings", "org.agrona..", "java..")
            .because("hosts, threads and waiting are about neither frames nor links"));
    }

    @Test
    void shouldKeepProtocolIndependent()
    {
        check(classes().that().resideInAPackage("io.perigee.protocol..")
            .should().onlyDependOnClassesThat().resideInAnyPackage("io.perigee.protocol..", "org.agrona..", "java..")
            .because("frames do not depend on what carries them"));
    }

    @Test
    void shouldLetTheSimulationReplaceAeron()
    {
        check(noClasses().that().resideInAnyPackage("io.perigee.transport", "io.perigee.sim")
            .should().dependOnClassesThat().resideInAnyPackage(
                "io.perigee.transport.aeron..", "io.perigee.transport.mux", "io.perigee.transport.session",
                "io.perigee.transport.tcp", "io.perigee.transport.tls", "io.perigee.transport.udp")
            .because("both implement the interfaces of io.perigee.transport"));
    }

    @Test
    void shouldKeepPerfIndependentOfTesting()
    {
        check(noClasses().that().resideInAnyPackage("io.perigee.perf..", "io.perigee.process")
            .should().dependOnClassesThat()
            .resideInAnyPackage("io.perigee.testkit", "io.perigee.sim..", "io.perigee.faultlab..")
            .because("the distribution contains the rig, and faultlab is built on it"));
    }

    @Test
    void shouldKeepTransportIndependent()
    {
        check(classes().that().resideInAPackage("io.perigee.transport..")
            .should().onlyDependOnClassesThat()
            .resideInAnyPackage(
                "io.perigee.transport..", "io.perigee.protocol..", "io.perigee.platform..", "io.perigee.settings",
                "io.aeron..", "org.agrona..", "java..", "javax.net..", "javax.security..", "io.netty.internal.tcnative")
            .because("clients and brokers are built on it"));
    }

    @Test
    void shouldLimitClientToFramesAndRecords()
    {
        check(classes().that().resideInAnyPackage(CLIENT)
            .should().onlyDependOnClassesThat()
            .resideInAnyPackage(
                "io.perigee.client..", "io.perigee.common..", "io.perigee.remoting..", "io.perigee.transport..",
                "io.perigee.protocol..", "io.perigee.platform..", "io.perigee.journal.record..", "io.perigee.settings",
                "org.agrona..", "java..", "javax.management", "net.jpountz..", "com.github.luben.zstd",
                "io.opentracing..")
            .because("a client does not depend on the broker or the files of the journal"));
    }

    @Test
    void shouldHoldOnlyApiTypesInThePackagesThatUsersImport()
    {
        check(classes().that().resideInAnyPackage(CLIENT).and().resideOutsideOfPackage(INTERNAL + "..")
            .and().areTopLevelClasses().and().doNotHaveSimpleName("package-info")
            .and(not(ProductionCode.CLIENT_SUPERCLASSES))
            .should().bePublic().andShould().notBeAnnotatedWith(Internal.class));
    }

    @Test
    void shouldDivideTheMachineryOfTheClientInThreeGroups()
    {
        check(classes().that().resideInAPackage(INTERNAL + "..").and().doNotHaveSimpleName("package-info")
            .should().resideInAnyPackage(INTERNAL + ".shared..", INTERNAL + ".lowlatency..", INTERNAL + ".classic.."));
        check(noClasses().that().resideInAnyPackage(INTERNAL + ".shared..", INTERNAL + ".lowlatency..")
            .should().dependOnClassesThat().resideInAPackage(INTERNAL + ".classic..")
            .because("the classic API is built on the low-latency API"));
    }

    @Test
    void shouldDivideClientInLayers()
    {
        check(layeredArchitecture().consideringOnlyDependenciesInAnyPackage(INTERNAL + ".*.*..")
            .layer("session").definedBy(INTERNAL + ".lowlatency.session")
            .layer("publish").definedBy(INTERNAL + ".lowlatency.publish")
            .layer("admin").definedBy(INTERNAL + ".lowlatency.admin")
            .layer("subscribe").definedBy(INTERNAL + ".lowlatency.subscribe")
            .layer("processor").definedBy(INTERNAL + ".lowlatency.processor")
            .layer("delivery").definedBy(INTERNAL + ".lowlatency.subscribe.delivery")
            .layer("stream").definedBy(INTERNAL + ".lowlatency.subscribe.stream")
            .layer("queue").definedBy(INTERNAL + ".lowlatency.subscribe.queue")
            .layer("start").definedBy(INTERNAL + ".shared.start")
            .layer("producer").definedBy(INTERNAL + ".classic.producer")
            .layer("consumer").definedBy(INTERNAL + ".classic.consumer")
            .layer("dispatch").definedBy(INTERNAL + ".classic.consumer.dispatch")
            .layer("request").definedBy(INTERNAL + ".lowlatency.request")
            .layer("service").definedBy(INTERNAL + ".lowlatency.service")
            .layer("relay").definedBy(INTERNAL + ".lowlatency.relay")
            .layer("transaction").definedBy(INTERNAL + ".lowlatency.transaction")
            .layer("hook").definedBy(INTERNAL + ".classic.hook")
            .layer("thread").definedBy(INTERNAL + ".shared.thread")
            .layer("message").definedBy(INTERNAL + ".classic.message")
            .layer("testing").definedBy(INTERNAL + ".shared.testing")
            .whereLayer("session").mayNotAccessAnyLayer()
            .whereLayer("publish").mayOnlyAccessLayers("session")
            .whereLayer("admin").mayOnlyAccessLayers("transaction", "start", "session")
            .whereLayer("transaction").mayOnlyAccessLayers("session")
            .whereLayer("processor").mayOnlyAccessLayers("subscribe", "delivery", "queue", "publish", "session")
            .whereLayer("subscribe").mayOnlyAccessLayers("delivery", "queue", "start", "admin", "session")
            .whereLayer("delivery").mayOnlyAccessLayers("stream", "queue", "session")
            .whereLayer("stream").mayOnlyAccessLayers("queue", "session")
            .whereLayer("queue").mayOnlyAccessLayers("start", "session")
            .whereLayer("start").mayNotAccessAnyLayer()
            .whereLayer("producer").mayOnlyAccessLayers("hook", "thread", "message", "testing")
            .whereLayer("request").mayOnlyAccessLayers("publish", "session", "testing")
            .whereLayer("service").mayOnlyAccessLayers("relay", "admin", "session")
            .whereLayer("relay").mayOnlyAccessLayers("publish", "subscribe", "admin", "session")
            .whereLayer("hook").mayOnlyAccessLayers("thread", "testing")
            .whereLayer("consumer").mayOnlyAccessLayers("dispatch", "thread", "message", "testing")
            .whereLayer("dispatch").mayOnlyAccessLayers("producer", "thread", "message", "testing")
            .whereLayer("thread").mayNotAccessAnyLayer()
            .whereLayer("testing").mayOnlyAccessLayers("thread")
            .whereLayer("message").mayNotAccessAnyLayer());
        check(noClasses().that(not(ProductionCode.CLIENT_LAYERS).and(not(name("io.perigee.client.PerigeeClient"))))
            .and().resideInAnyPackage(CLIENT)
            .should().dependOnClassesThat(ProductionCode.CLIENT_LAYERS)
            .because("the other parts use the types of io.perigee.client, which PerigeeClient makes"));
    }

    @Test
    void shouldNotAskWhetherAClientIsSimulated()
    {
        check(noClasses().that().resideOutsideOfPackages(INTERNAL + ".shared.testing", "io.perigee.testkit..")
            .should().dependOnClassesThat().haveNameMatching(INTERNAL + ".shared.testing.Simulat.*")
            .because("a client gets time, threads and waits from its runtime"));
        check(noClasses().that(DescribedPredicate.describe("test the type of a runtime", (final JavaClass type) ->
            type.getInstanceofChecks().stream()
                .anyMatch((test) -> test.getRawType().isAssignableTo(ClientRuntime.class))))
            .should().notBe(ClientRuntime.class)
            .because("the runtime is resolved in one place"));
    }

    @Test
    void shouldUseOnlyTheApiOfTheClient()
    {
        check(noClasses().that().resideOutsideOfPackages(CLIENT).and().resideOutsideOfPackage(GATEWAY)
            .should().dependOnClassesThat(resideInAPackage(INTERNAL + "..").and(not(ProductionCode.CLIENT_SHARED))));
        check(noClasses().that().resideInAPackage(GATEWAY).should().dependOnClassesThat(resideInAPackage(
            INTERNAL + "..").and(not(ProductionCode.CLIENT_SHARED.or(ProductionCode.CLIENT_FOR_GATEWAY)))));
        check(noClasses().that().resideInAPackage(GATEWAY)
            .should().dependOnClassesThat().haveNameMatching("io.perigee.protocol.*(En|De)coder")
            .because("the client writes and reads all frames"));
    }

    @Test
    void shouldKeepTheGatewayAClient()
    {
        check(classes().that().resideInAPackage(GATEWAY)
            .should().onlyDependOnClassesThat(resideInAnyPackage(CLIENT).or(resideInAnyPackage(
                GATEWAY, "io.perigee.transport..", "io.perigee.protocol..", "io.perigee.platform..",
                "io.perigee.journal.record",
                "io.perigee.settings", "io.netty..", "tools.jackson.core..", "org.agrona..", "java..", "javax.."))));
        check(noClasses().that().resideOutsideOfPackages(GATEWAY, "io.perigee.server..")
            .should().dependOnClassesThat().resideInAPackage(GATEWAY));
        check(noClasses().that().resideOutsideOfPackages("io.perigee.perf.load", "io.perigee.faultlab..")
            // Only RocketMQ's own broker loads it.
            .and().doNotHaveSimpleName("RocketMqWithoutReplication")
            .should().dependOnClassesThat().resideInAPackage("org.apache.rocketmq..")
            .because("its jars are not shipped"));
    }

    @Test
    void shouldLayerTheGateway()
    {
        final List<String> below = new ArrayList<>();
        for (final String layer : List.of("loop", "remoting", "cluster", "request", "client", "message"))
        {
            below.add("io.perigee.gateway." + layer);
            check(noClasses().that().resideInAPackage("io.perigee.gateway." + layer).should().dependOnClassesThat(
                resideInAPackage(GATEWAY).and(not(resideInAnyPackage(below.toArray(String[]::new))))));
        }
    }

    @Test
    void shouldKeepCoreBelowClientAndServer()
    {
        check(noClasses().that().resideInAnyPackage(CORE)
            .should().dependOnClassesThat()
            .resideInAnyPackage(
                "io.perigee.client..", "io.perigee.common..", "io.perigee.remoting..",
                "io.perigee.server..", "io.perigee.perf..",
                "io.perigee.transport.aeron..", "io.perigee.transport.udp..")
            .because("dependencies point one way, and the network is injected"));
    }

    @Test
    void shouldScheduleAndPublishPullsWithoutNamingSource()
    {
        check(noClasses().that().resideInAnyPackage(brokerPackages("delivery.pull"))
            .should().dependOnClassesThat(resideInAnyPackage(brokerPackages("delivery.."))
            .and(not(resideInAnyPackage(brokerPackages("delivery.pull"))))));
    }

    @Test
    void shouldLayerTheBroker()
    {
        final String[] roles = brokerPackages("member", "slave");
        final String[] stages = brokerPackages("ingress", "sequencer", "ack", "delivery..", "checkpoint");
        final String[] shared =
            brokerPackages("request", "replication", "append", "session", "config", "state", "metadata", "latency");
        // Any other package is a feature.
        final DescribedPredicate<JavaClass> features = resideInAPackage("io.perigee.broker.*")
            .and(not(resideInAnyPackage(roles))).and(not(resideInAnyPackage(stages)))
            .and(not(resideInAnyPackage(shared))).and(not(resideInAnyPackage(brokerPackages("samples", "simulation"))));

        check(layeredArchitecture().consideringOnlyDependenciesInLayers()
            .layer("wiring").definedBy("io.perigee.broker")
            .layer("roles").definedBy(roles)
            .layer("stages").definedBy(stages)
            .layer("features").definedBy(features)
            .layer("shared").definedBy(shared)
            .whereLayer("wiring").mayNotBeAccessedByAnyLayer()
            .whereLayer("roles").mayOnlyBeAccessedByLayers("wiring")
            .whereLayer("stages").mayOnlyBeAccessedByLayers("wiring", "roles")
            .whereLayer("features").mayOnlyBeAccessedByLayers("wiring", "stages"));
        check(SlicesRuleDefinition.slices().matching("io.perigee.broker.(ingress|sequencer|ack|delivery|checkpoint)..")
            .should().notDependOnEachOther());
        check(noClasses().that().resideInAnyPackage(brokerPackages("checkpoint", "ack"))
            .should().dependOnClassesThat(features)
            .because("they handle all tables and all requests alike"));
        check(noClasses().that().resideInAnyPackage(brokerPackages("sequencer"))
            .should().dependOnClassesThat().resideInAnyPackage(brokerPackages("timer", "transaction", "retry"))
            .because("a feature supplies the kinds of its sends"));
    }

    @Test
    void shouldChooseTheRoleWhereTheBrokerIsWired()
    {
        check(noClasses().that(not(name("io.perigee.broker.BrokerRole")))
            .and(not(name("io.perigee.broker.BrokerLauncher")))
            .and(not(name("io.perigee.broker.replication.SourceLookup")))
            .and().resideOutsideOfPackages(brokerPackages("config", "state"))
            .should().callMethod("io.perigee.broker.state.ReplicaState", "isMember")
            .orShould().callMethod("io.perigee.broker.state.ReplicaState", "isSlave"));
    }

    @Test
    void shouldNotHideDependenciesInUntypedFields()
    {
        check(noFields().that().areDeclaredInClassesThat().resideInAnyPackage(CORE)
            .should().haveRawType(Object.class));
    }

    @Test
    void shouldUseOnlyTheApiOfTheBroker()
    {
        check(noClasses().that().resideOutsideOfPackages("io.perigee.broker..", "io.perigee.faultlab..")
            .should().dependOnClassesThat(resideInAPackage("io.perigee.broker..")
            .and(not(ProductionCode.BROKER_API))));
    }

    @Test
    void shouldKeepPerfAndFaultlabOutOfProduction()
    {
        check(noClasses().that().resideOutsideOfPackage("io.perigee.faultlab..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.faultlab.."));
        check(noClasses().that().resideOutsideOfPackages("io.perigee.perf..", "io.perigee.faultlab..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.perf.."));
        check(noClasses().that()
            .resideOutsideOfPackages(
                "io.perigee.server..", "io.perigee.testkit", "io.perigee.perf..", "io.perigee.faultlab..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.server.."));
    }

    @Test
    void shouldKeepSimulatorAndKitOutOfProduction()
    {
        check(noClasses().that()
            .resideOutsideOfPackages("io.perigee.sim..", "io.perigee.testkit", "io.perigee.faultlab..")
            .and().haveNameNotMatching(SIMULATED_STORAGE)
            .should().dependOnClassesThat().resideInAnyPackage("io.perigee.sim..", "io.perigee.testkit")
            .orShould().dependOnClassesThat().haveNameMatching(SIMULATED_STORAGE));
        check(noClasses().that()
            .resideOutsideOfPackages("io.perigee.process", "io.perigee.perf..", "io.perigee.faultlab..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.process"));
    }

    @Test
    void shouldKeepServerIndependentOfCommands()
    {
        check(noClasses().that().resideOutsideOfPackage("io.perigee.server.command..")
            .and().areNotAnnotatedWith(Deprecated.class)
            .should().dependOnClassesThat().resideInAPackage("io.perigee.server.command..")
            .because("a server also runs without the command line"));
        check(noClasses().that().resideInAPackage("io.perigee.server.terminal..")
            .should().dependOnClassesThat().resideInAPackage("io.perigee.server"));
    }

    @Test
    void shouldUseAeronInItsTransportOnly()
    {
        check(noClasses().that().resideOutsideOfPackages("io.perigee.transport.aeron..", "io.perigee.perf..")
            .should().dependOnClassesThat().resideInAPackage("io.aeron..")
            .because("tests replace Aeron by a simulated network everywhere else"));
    }

    /** Besides the two lists of members, the transport looks up only the fields VERSION and {@code Agent.doWork}. */
    @Test
    void shouldReflectOnAeronInOnePlace()
    {
        final String lookup = "java\\.lang\\.(Class|ClassLoader|.*Lookup)\\." +
            "(forName|loadClass|bind|find\\w+|get(Declared)?(Field|Method|Constructor)s?)\\(.*";

        assertEquals(
            Set.of("AeronVersions getField", "DriverSockets findVirtual"),
            ProductionCode.ALL.that(resideInAPackage("io.perigee.transport.aeron..")).stream()
            .filter((type) -> !type.getSimpleName().matches("(Aeron|Jdk)Member"))
            .flatMap((type) -> type.getAccessesFromSelf().stream())
            .filter((call) -> call.getTarget().getFullName().matches(lookup))
            .map((call) -> call.getOriginOwner().getSimpleName() + " " + call.getName())
            .collect(Collectors.toSet()));
    }

    @Test
    void shouldUseDisruptorInThePipelineOnly()
    {
        check(noClasses().that().resideOutsideOfPackages("io.perigee.pipeline..", "io.perigee.perf..")
            .should().dependOnClassesThat().resideInAPackage("com.lmax.disruptor..")
            .because("stages use the ring through the types of the pipeline"));
    }

    @Test
    void shouldUseTheSelectorLibraryInFiltersOnly()
    {
        check(noClasses().that().resideOutsideOfPackage("io.perigee.broker.filter")
            .should().dependOnClassesThat().resideInAPackage("org.apache.activemq..")
            .because("most of its classes lack their dependencies, and clients do not have it"));
    }

    @Test
    void shouldUseOpenTracingInItsHooksOnly()
    {
        final String[] hooks = {"io.perigee.client.trace.hook", INTERNAL + ".classic.opentracing"};
        check(noClasses().that().resideOutsideOfPackages(hooks)
            .should().dependOnClassesThat(resideInAnyPackage(hooks).or(resideInAPackage("io.opentracing..")))
            .because("only applications that use these hooks have the library"));
    }

    @Test
    void shouldUseChannelsForFilesAndDatagramsOnly()
    {
        check(noClasses().that(not(ProductionCode.FILE_ACCESS)
            .and(not(resideInAnyPackage(
                "io.perigee.transport.udp..", "io.perigee.transport.aeron..", "io.perigee.perf..",
                "io.perigee.faultlab..", GATEWAY))))
            .should().dependOnClassesThat().resideInAPackage("java.nio.channels..")
            .because("files are reached through StorageIo and sockets through the transport"));
    }

    @Test
    void shouldKeepTheSharedPartsOfAppendersIndependent()
    {
        final String sequencer = "io.perigee.broker.sequencer.";
        check(noClasses().that().haveNameMatching(sequencer + "(.*Admission|OpenChain|CycleBudget|SendPayloads)")
            .should().dependOnClassesThat().haveNameMatching(sequencer + ".*Appenders?")
            .because("messages, runs and steps use them as equals"));
    }

    @Test
    void shouldKeepRaftPure()
    {
        check(noClasses().that().resideInAPackage("io.perigee.raft..")
            .should().dependOnClassesThat()
            .resideInAnyPackage(
                "io.perigee.broker..", "io.perigee.transport..", "io.perigee.pipeline..", "java.io..", "java.nio..",
                "io.perigee.platform.address", "io.perigee.platform.host", "io.perigee.platform.idle",
                "io.perigee.platform.thread")
            .because("Raft is a function of state, event and time"));
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages()
    {
        check(SlicesRuleDefinition.slices().assignedFrom(new Packages()).should().beFreeOfCycles());
    }

    private static String[] brokerPackages(final String... names)
    {
        return Stream.of(names).map((name) -> "io.perigee.broker." + name).toArray(String[]::new);
    }

    private static void check(final ArchRule rule)
    {
        rule.allowEmptyShould(true).check(ProductionCode.ALL);
    }

    /**
     * Every package is a slice. The packages of RocketMQ's shape depend on each other and are one slice.
     * Deprecated types stay where a released version had them.
     */
    private static final class Packages implements SliceAssignment
    {
        @Override
        public SliceIdentifier getIdentifierOf(final JavaClass javaClass)
        {
            if (!javaClass.getPackageName().startsWith("io.perigee") || javaClass.isAnnotatedWith(Deprecated.class))
            {
                return SliceIdentifier.ignore();
            }
            // Both APIs use the enum of compression types, which depends on nothing.
            if (ProductionCode.ROCKETMQ_SHAPED.test(javaClass) && !"CompressionType".equals(javaClass.getSimpleName()))
            {
                return SliceIdentifier.of("RocketMQ's shape");
            }
            // The package of the client's API holds the entry point and, with "shared", the types of all layers.
            return SliceIdentifier.of(javaClass.getSimpleName().equals("PerigeeClient") ?
                javaClass.getName() : javaClass.getPackageName().replaceFirst("\\.internal\\.shared$", ""));
        }

        @Override
        public String getDescription()
        {
            return "packages";
        }
    }
}
