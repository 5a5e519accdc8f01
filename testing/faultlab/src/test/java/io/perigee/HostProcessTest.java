package io.perigee;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import io.perigee.platform.address.HostNames;
import org.junit.jupiter.api.Test;

import java.util.regex.Pattern;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/**
 * Rules for code that shares a process and its threads with other code.
 */
abstract class HostProcessTest
{
    private static final DescribedPredicate<JavaClass> PRODUCT =
        resideOutsideOfPackages("io.perigee.perf..", "io.perigee.faultlab..", "io.perigee.example..");

    @Test
    void shouldLeaveNothingOnThreads()
    {
        // The broker's parser sets a variable of its library for the length of one call.
        noClasses().that(PRODUCT).and().doNotHaveSimpleName("SqlParser")
            .should().dependOnClassesThat().areAssignableTo(ThreadLocal.class)
            .because("an application may have millions of threads, which may outlive the client's class loader")
            .check(ProductionCode.ALL);
    }

    @Test
    void shouldCreateThreadsThatInheritNothing()
    {
        // Only servers use the package tcp.
        noClasses().that().resideInAnyPackage("io.perigee.client..", "io.perigee.transport..", "io.perigee.platform..")
            .and().resideOutsideOfPackage("io.perigee.transport.tcp")
            .and().haveNameNotMatching(".*\\.(Shared|Simulator)Thread")
            .should().accessTargetWhere(matches(
                "java.lang.Thread.<init>\\(.*", ".*AgentRunner.startOnThread\\([^,]*\\)"))
            .because("a thread may outlive the application that creates it: use SharedThread")
            .check(ProductionCode.ALL);
    }

    @Test
    void shouldResolveNamesInOnePlace()
    {
        noClasses().that(PRODUCT).and().doNotBelongToAnyOf(HostNames.class)
            .should().accessTargetWhere(matches(
                "java.net.Inet\\w*Address.get(ByName|AllByName|LocalHost|HostName|CanonicalHostName)\\(.*",
                "java.net.(InetSocketAddress|Socket).<init>\\(java.lang.String.*"))
            .because("a lookup blocks for as long as DNS does not answer")
            .check(ProductionCode.ALL);
    }

    @Test
    void shouldWaitForNamesOnlyInStartsAndBlockingCalls()
    {
        noClasses().that(PRODUCT).and()
            .haveNameNotMatching(
                ".*(Context|HostNames|FreePorts|ServerSecurity|Console(Command|Server)|MessageSearches|DatagramCheck)")
            .should().accessTargetWhere(matches(HostNames.class.getName() + ".await\\(.*"))
            .check(ProductionCode.ALL);
    }

    private static DescribedPredicate<JavaAccess<?>> matches(final String... patterns)
    {
        final Pattern any = Pattern.compile(String.join("|", patterns));
        return DescribedPredicate.describe(
            any.pattern(), (access) -> any.matcher(access.getTarget().getFullName()).matches());
    }
}
