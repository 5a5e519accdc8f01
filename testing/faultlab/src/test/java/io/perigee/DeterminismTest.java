package io.perigee;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Test;

import java.util.Set;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Classes that a simulation repeats must take clock, randomness, threads, files and sockets from outside.
 */
abstract class DeterminismTest
{
    private static final Set<String> BANNED_METHODS = Set.of(
        "java.lang.System.nanoTime",
        "java.lang.System.currentTimeMillis",
        "java.lang.System.exit",
        "java.lang.System.identityHashCode",
        "java.lang.Math.random",
        "java.lang.Thread.sleep",
        "java.lang.Thread.start",
        "java.lang.Thread.yield",
        "java.lang.Object.wait",
        "java.lang.Object.notify",
        "java.lang.Object.notifyAll",
        "java.time.Instant.now",
        "java.time.LocalDateTime.now",
        "java.time.ZonedDateTime.now",
        "java.util.UUID.randomUUID");

    private static final Set<String> BANNED_CONSTRUCTORS = Set.of(
        "java.lang.Thread",
        "java.util.Date",
        "java.util.Random",
        "java.util.SplittableRandom",
        "java.security.SecureRandom");

    /** Clocks that only a Context may use, as its default. */
    private static final Set<String> BANNED_CLOCKS = Set.of(
        "io.perigee.platform.host.WallClock",
        "org.agrona.concurrent.HighResolutionClock",
        "org.agrona.concurrent.OffsetEpochNanoClock",
        "org.agrona.concurrent.SystemEpochClock",
        "org.agrona.concurrent.SystemEpochMicroClock",
        "org.agrona.concurrent.SystemEpochNanoClock",
        "org.agrona.concurrent.SystemNanoClock");

    /** Classes that wait or start threads. */
    private static final DescribedPredicate<JavaClass> WAITING = DescribedPredicate.describe(
        "make threads wait or run", (javaClass) -> Set.of(
            "java.util.concurrent.CompletableFuture",
            "java.util.concurrent.CountDownLatch",
            "java.util.concurrent.Executors",
            "java.util.concurrent.ForkJoinPool",
            "java.util.concurrent.Semaphore",
            "java.util.concurrent.ThreadLocalRandom").contains(javaClass.getName()) ||
            javaClass.getPackageName().equals("java.util.concurrent.locks"));

    @Test
    void shouldTakeClocksRandomnessAndThreadsFromOutside()
    {
        classes().that(ProductionCode.DETERMINISTIC).should(notReachOutside())
            .because("a simulation repeats a run from its seed")
            .allowEmptyShould(true).check(ProductionCode.ALL);
    }

    @Test
    void shouldNeedEveryExemption()
    {
        for (final String name : ProductionCode.THREADED_CLIENT)
        {
            final boolean isNeeded = ProductionCode.ALL.stream()
                .filter((javaClass) -> name.equals(javaClass.getName()) || javaClass.getName().startsWith(name + "$"))
                .anyMatch(DeterminismTest::isThreaded);
            assertTrue(isNeeded, name);
        }
    }

    @Test
    void shouldHaveNoLocks()
    {
        // Without threads there is no idle strategy.
        noClasses().that(ProductionCode.DETERMINISTIC.and(not(assignableTo(IdleStrategy.class))))
            .should().dependOnClassesThat(WAITING)
            .because("all data has a single writer, and the data path never waits")
            .allowEmptyShould(true).check(ProductionCode.ALL);
    }

    @Test
    void shouldReachFilesThroughStorageIoOnly()
    {
        noClasses().that(ProductionCode.DETERMINISTIC)
            .should().dependOnClassesThat().haveFullyQualifiedName("java.nio.file.Files")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.File")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.FileInputStream")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.FileOutputStream")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.RandomAccessFile")
            .because("the simulator replaces files by its own storage")
            .allowEmptyShould(true).check(ProductionCode.ALL);
    }

    @Test
    void shouldNotLogOnTheDataPath()
    {
        noClasses().that(ProductionCode.DETERMINISTIC)
            .should().dependOnClassesThat().resideInAnyPackage("org.slf4j..", "java.util.logging..")
            .because("the data path counts; it does not log")
            .allowEmptyShould(true).check(ProductionCode.ALL);
    }

    @Test
    void shouldNotPrintFromLibraries()
    {
        noClasses().that(ProductionCode.LIBRARY)
            .should().accessField(System.class, "out")
            .because("standard output belongs to the program that uses the library")
            .allowEmptyShould(true).check(ProductionCode.ALL);
    }

    private static ArchCondition<JavaClass> notReachOutside()
    {
        return new ArchCondition<>("take clocks, randomness and threads from outside")
        {
            @Override
            public void check(final JavaClass javaClass, final ConditionEvents events)
            {
                for (final JavaAccess<?> access : javaClass.getAccessesFromSelf())
                {
                    if (reachesOutside(javaClass, access))
                    {
                        events.add(SimpleConditionEvent.violated(access, access.getDescription()));
                    }
                }
                for (final JavaMethod method : javaClass.getMethods())
                {
                    if (method.getModifiers().contains(JavaModifier.SYNCHRONIZED))
                    {
                        events.add(SimpleConditionEvent.violated(method, method.getDescription() + " is synchronized"));
                    }
                }
            }
        };
    }

    /** Whether something stands in a class that only the classes with an exemption may have. */
    private static boolean isThreaded(final JavaClass javaClass)
    {
        return javaClass.getAccessesFromSelf().stream().anyMatch((access) -> reachesOutside(javaClass, access)) ||
            javaClass.getMethods().stream().anyMatch(
                (method) -> method.getModifiers().contains(JavaModifier.SYNCHRONIZED)) ||
            javaClass.getDirectDependenciesFromSelf().stream().anyMatch(
                (dependency) -> WAITING.test(dependency.getTargetClass()));
    }

    private static boolean reachesOutside(final JavaClass javaClass, final JavaAccess<?> access)
    {
        return isBanned(access) && !isDefaultOfContext(javaClass, access);
    }

    /** A Context has defaults for clocks and the thread factory. */
    private static boolean isDefaultOfContext(final JavaClass javaClass, final JavaAccess<?> access)
    {
        return javaClass.getSimpleName().endsWith("Context") &&
            (access.getTargetOwner().isEquivalentTo(Thread.class) ||
            BANNED_CLOCKS.contains(access.getTargetOwner().getName()));
    }

    private static boolean isBanned(final JavaAccess<?> access)
    {
        final String owner = access.getTargetOwner().getName();
        final String name = access.getName();
        return BANNED_METHODS.contains(owner + "." + name) || BANNED_CLOCKS.contains(owner) ||
            ("<init>".equals(name) && BANNED_CONSTRUCTORS.contains(owner));
    }
}
