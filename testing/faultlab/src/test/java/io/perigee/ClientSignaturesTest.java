package io.perigee;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import io.perigee.client.annotation.Internal;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;

/** An application needs no internal type to use the client's API. */
abstract class ClientSignaturesTest
{
    @Test
    void shouldExposeNoInternalType()
    {
        noMembers().that(describe("belong to the client's API", ClientSignaturesTest::isOfApi))
            .should(have(describe("an internal type in their signature", (member) ->
            member.getAllInvolvedRawTypes().stream().anyMatch(resideInAPackage("io.perigee.client.internal..")))))
            .check(ProductionCode.ALL);
    }

    private static boolean isOfApi(final JavaMember member)
    {
        return isVisible(member) && !member.isAnnotatedWith(Internal.class) && isOfApi(member.getOwner());
    }

    private static boolean isOfApi(final JavaClass type)
    {
        return isVisible(type) && !type.isAnnotatedWith(Internal.class) &&
            resideInAnyPackage("io.perigee.client..", "io.perigee.common..", "io.perigee.remoting..").test(type) &&
            !resideInAPackage("io.perigee.client.internal..").test(type) &&
            type.getEnclosingClass().map(ClientSignaturesTest::isOfApi).orElse(true);
    }

    private static boolean isVisible(final HasModifiers element)
    {
        return element.getModifiers().contains(JavaModifier.PUBLIC) ||
            element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
