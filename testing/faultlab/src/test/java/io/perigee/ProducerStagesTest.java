package io.perigee;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import org.junit.jupiter.api.Test;

/**
 * A classic send passes its stages in one direction. Runs as part of {@link WholeCodeTest}.
 */
abstract class ProducerStagesTest
{
    private static final String PACKAGE = "io.perigee.client.internal.classic.producer";

    @Test
    void shouldHaveNoCyclesBetweenTheClassesOfTheProducer()
    {
        SlicesRuleDefinition.slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles()
            .check(ProductionCode.ALL);
    }

    private static final class TopLevelClasses implements SliceAssignment
    {
        @Override
        public SliceIdentifier getIdentifierOf(final JavaClass type)
        {
            return type.getName().startsWith(PACKAGE + ".") ?
                SliceIdentifier.of(type.getName().split("\\$")[0]) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription()
        {
            return "the top-level classes of " + PACKAGE;
        }
    }
}
