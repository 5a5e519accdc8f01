package io.perigee.transport.aeron.driver;

import org.agrona.UnsafeApi;

import java.io.FileDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;

import static java.lang.invoke.MethodType.methodType;

/**
 * The private methods of the JDK that the media driver calls, as {@link AeronMember} lists Aeron's. Each user must work
 * without its method. The JDK's own lookup finds them, so they need no further flag of the JVM.
 */
enum JdkMember
{
    SOCKET_DESCRIPTOR("sun.nio.ch.SelChImpl", "getFD", false, methodType(FileDescriptor.class)),
    GET_SOCKET_OPTION("sun.nio.ch.Net", "getIntOption0", true,
        methodType(int.class, FileDescriptor.class, boolean.class, int.class, int.class)),
    SET_SOCKET_OPTION("sun.nio.ch.Net", "setIntOption0", true,
        methodType(void.class, FileDescriptor.class, boolean.class, int.class, int.class, int.class, boolean.class));

    private final String owner;
    private final String methodName;
    private final boolean isStatic;
    private final MethodType type;

    JdkMember(final String owner, final String methodName, final boolean isStatic, final MethodType type)
    {
        this.owner = owner;
        this.methodName = methodName;
        this.isStatic = isStatic;
        this.type = type;
    }

    /** Null if this JDK lacks the method, or declares it with other types. */
    MethodHandle handle()
    {
        try
        {
            final Field field = MethodHandles.lookup().getClass().getDeclaredField("IMPL_LOOKUP");
            final MethodHandles.Lookup lookup = (MethodHandles.Lookup)UnsafeApi.getReference(
                UnsafeApi.staticFieldBase(field), UnsafeApi.staticFieldOffset(field));
            final Class<?> ownerClass = Class.forName(owner);
            return isStatic ?
                lookup.findStatic(ownerClass, methodName, type) : lookup.findVirtual(ownerClass, methodName, type);
        }
        catch (final ReflectiveOperationException | RuntimeException | LinkageError ignore)
        {
            return null;
        }
    }
}
