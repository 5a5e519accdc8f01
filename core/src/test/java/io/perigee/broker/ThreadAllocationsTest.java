package io.perigee.broker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ThreadAllocationsTest
{
    @Test
    void shouldMeasureInThisJvm()
    {
        assertTrue(ThreadAllocations.meterOf(ManagementFactory.getThreadMXBean())
            .applyAsLong(Thread.currentThread().threadId()) > 0);
    }

    @ParameterizedTest
    @ValueSource(classes = {ThreadMXBean.class, com.sun.management.ThreadMXBean.class})
    void shouldNotMeasureInJvmThatDoesNotCountAllocations(final Class<?> beanType)
    {
        final InvocationHandler unsupported = (proxy, method, arguments) ->
        {
            throw new UnsupportedOperationException();
        };

        assertNull(ThreadAllocations.meterOf(
            (ThreadMXBean)Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {beanType}, unsupported)));
    }
}
