package io.perigee;

import org.junit.jupiter.api.Nested;

/**
 * Runs all architecture tests in one JVM, so that the classes are read once.
 */
class WholeCodeTest
{
    @Nested
    class Architecture extends ArchitectureTest
    {
    }

    @Nested
    class Determinism extends DeterminismTest
    {
    }

    @Nested
    class HostProcess extends HostProcessTest
    {
    }

    @Nested
    class Naming extends NamingTest
    {
    }

    @Nested
    class ProducerStages extends ProducerStagesTest
    {
    }

    @Nested
    class ClientSignatures extends ClientSignaturesTest
    {
    }

    @Nested
    class ReleasedNames extends ReleasedNamesTest
    {
    }
}
