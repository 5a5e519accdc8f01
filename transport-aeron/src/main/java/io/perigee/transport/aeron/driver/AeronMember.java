package io.perigee.transport.aeron.driver;

import io.aeron.driver.DefaultNameResolver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.ControlTransportPoller;
import io.aeron.driver.media.DataTransportPoller;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;

/**
 * The members of Aeron's media driver that are used by reflection, because they are private or differ between versions.
 * Each user must work without its member. A test holds the members that the shipped version lacks.
 * {@link JdkMember} lists those of the JDK.
 */
public enum AeronMember
{
    ASYNC_EXECUTOR_ENABLED("MediaDriver$Context", "asyncExecutorEnabled", List.of(boolean.class)),
    ASYNC_EXECUTOR_THREADS("MediaDriver$Context", "asyncTaskExecutorThreads", List.of(int.class)),
    NAME_RESOLVER("MediaDriver$Context", "nameResolver", List.of(DefaultNameResolver.class)),
    RESOURCE_THREAD_FACTORY("MediaDriver$Context", "nativeResourceAgentThreadFactory", List.of(ThreadFactory.class)),
    RESOURCE_COMMANDS(
        "MediaDriver$Context", "nativeResourceAgentCommandQueue", List.of(OneToOneConcurrentArrayQueue.class)),
    SENDER_COMMANDS("MediaDriver$Context", "senderCommandQueue", List.of(OneToOneConcurrentArrayQueue.class)),
    RECEIVER_COMMANDS("MediaDriver$Context", "receiverCommandQueue", List.of(OneToOneConcurrentArrayQueue.class)),
    TRACK_STREAM_POSITIONS("DriverConductor", "trackStreamPositions", List.of(int.class, long.class)),
    CONSUMER_POSITION("IpcPublication", "consumerPosition", List.of()),
    IPC_PUBLICATIONS("DriverConductor", "ipcPublications", ArrayList.class),
    SENDER_QUEUE("Sender", "commandQueue", Queue.class),
    SENDER_SOCKETS("Sender", "controlTransportPoller", ControlTransportPoller.class),
    NETWORK_PUBLICATIONS("Sender", "networkPublications", NetworkPublication[].class),
    SEND("NetworkPublication", "send", List.of(long.class)),
    SENDER_POSITION("NetworkPublication", "consumerPosition", List.of()),
    TERM_BUFFERS("NetworkPublication", "termBuffers", UnsafeBuffer[].class),
    RECEIVER_QUEUE("Receiver", "commandQueue", Queue.class),
    RECEIVER_SOCKETS("Receiver", "dataTransportPoller", DataTransportPoller.class);

    private final String owner;
    private final String memberName;
    /** The type of a field or a supertype of it; null for a method. */
    private final Class<?> fieldType;
    /** The types of the arguments that a method must accept; null for a field. */
    private final List<Class<?>> arguments;

    AeronMember(final String owner, final String methodName, final List<Class<?>> arguments)
    {
        this.owner = owner;
        this.memberName = methodName;
        this.fieldType = null;
        this.arguments = arguments;
    }

    AeronMember(final String owner, final String fieldName, final Class<?> fieldType)
    {
        this.owner = owner;
        this.memberName = fieldName;
        this.fieldType = fieldType;
        this.arguments = null;
    }

    /** Whether the Aeron on the class path lacks the member, or declares it with other types. */
    public boolean isMissing()
    {
        try
        {
            final AccessibleObject member = null == fieldType ? method() : field();
            return !member.trySetAccessible();
        }
        catch (final ReflectiveOperationException ignore)
        {
            return true;
        }
    }

    Method method() throws ReflectiveOperationException
    {
        for (final Method method : ownerClass().getDeclaredMethods())
        {
            if (memberName.equals(method.getName()) && acceptsArguments(method.getParameterTypes()))
            {
                method.trySetAccessible();
                return method;
            }
        }
        throw new NoSuchMethodException(owner + "." + memberName);
    }

    Field field() throws ReflectiveOperationException
    {
        final Field field = ownerClass().getDeclaredField(memberName);
        if (!fieldType.isAssignableFrom(field.getType()))
        {
            throw new NoSuchFieldException(field + " is no " + fieldType.getName());
        }
        field.trySetAccessible();
        return field;
    }

    private boolean acceptsArguments(final Class<?>[] parameters)
    {
        return arguments.size() == parameters.length &&
            IntStream.range(0, parameters.length).allMatch((i) -> parameters[i].isAssignableFrom(arguments.get(i)));
    }

    /** The package is taken from a class, because an application may relocate Aeron. */
    private Class<?> ownerClass() throws ClassNotFoundException
    {
        final Class<?> neighbour = DefaultNameResolver.class;
        return Class.forName(neighbour.getPackageName() + "." + owner, false, neighbour.getClassLoader());
    }
}
