package io.perigee.testkit;

import io.perigee.sim.Seeds;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** One run of a test with {@link PerigeeSimulation}: moves its methods to the thread of a new simulation. */
final class SimulationExtension implements
    TestTemplateInvocationContext, BeforeEachCallback, AfterEachCallback, ParameterResolver, InvocationInterceptor
{
    private final PerigeeSimulation test;
    private final long seed;
    private SimulationRun run;

    private SimulationExtension(final PerigeeSimulation test, final long seed)
    {
        this.test = test;
        this.seed = seed;
    }

    @Override
    public String getDisplayName(final int invocationIndex)
    {
        return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions()
    {
        return List.of(this);
    }

    @Override
    public void beforeEach(final ExtensionContext context)
    {
        run = new SimulationRun(seed, new Setup(List.of(test.topics()), List.of(test.settings())));
    }

    @Override
    public void afterEach(final ExtensionContext context)
    {
        final SimulationRun ending = run;
        run = null;
        if (null != ending)
        {
            ending.close();
        }
    }

    @Override
    public boolean supportsParameter(final ParameterContext parameter, final ExtensionContext context)
    {
        return SimulatedCluster.class == parameter.getParameter().getType();
    }

    @Override
    public Object resolveParameter(final ParameterContext parameter, final ExtensionContext context)
    {
        if (null == run)
        {
            throw new ParameterResolutionException("Take the cluster in the test or in a @BeforeEach method");
        }

        return run.cluster();
    }

    @Override
    public void interceptBeforeEachMethod(
        final Invocation<Void> invocation, final ReflectiveInvocationContext<Method> call, final ExtensionContext ctx)
    {
        run.call(invocation::proceed);
    }

    @Override
    public void interceptTestTemplateMethod(
        final Invocation<Void> invocation, final ReflectiveInvocationContext<Method> call, final ExtensionContext ctx)
    {
        run.call(invocation::proceed);
    }

    @Override
    public void interceptAfterEachMethod(
        final Invocation<Void> invocation, final ReflectiveInvocationContext<Method> call, final ExtensionContext ctx)
    {
        if (null == run || run.isStuck())
        {
            invocation.skip();
            return;
        }

        run.call(invocation::proceed);
    }

    /** Makes a run for each seed. */
    static final class Seeding implements TestTemplateInvocationContextProvider
    {
        @Override
        public boolean supportsTestTemplate(final ExtensionContext context)
        {
            return true;
        }

        @Override
        public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
            final ExtensionContext context)
        {
            final PerigeeSimulation test =
                AnnotationSupport.findAnnotation(context.getElement(), PerigeeSimulation.class).orElseThrow();
            if (test.seeds() < 1)
            {
                throw new TestkitError(
                    TestkitError.Code.SETUP_INVALID, "The test has " + test.seeds() + " seeds", "give it 1 or more");
            }

            return Seeds.all(test.seeds()).mapToObj((seed) -> new SimulationExtension(test, seed));
        }
    }
}
