package io.perigee.api;

import io.perigee.client.annotation.Internal;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import static java.util.stream.Collectors.joining;

/**
 * Decides which types and members belong to the API:
 * <ul>
 * <li>all public ones of the client, except for those in {@code client.internal} or marked as {@link Internal};</li>
 * <li>of other modules, the types that the client exposes, and those that embed and configure a server;</li>
 * <li>all that are deprecated, because they exist only for older programs.</li>
 * </ul>
 */
final class ApiTypes
{
    private static final Set<String> CLIENT_PACKAGES = Set.of("client", "common", "logging", "remoting");
    private static final Set<String> OF_OTHER_MODULES = Set.of(
        "journal.record.PropertiesCodec", "journal.record.RecordView",
        "protocol.AckLevel", "protocol.ErrorCode", "protocol.MemberState", "protocol.Obstacle", "protocol.Permission",
        "protocol.ReplicaRole",
        "protocol.access.Identity",
        "protocol.access.Policy",
        "protocol.access.Principal",
        "protocol.access.Quotas",
        "protocol.access.Right",
        "protocol.access.SecurityMode",
        "protocol.access.UserRules", "server.PerigeeServer", "server.PerigeeServerContext", "settings.Setting",
        "settings.Settings", "transport.BrokerAddress", "transport.aeron.AeronClientContext",
        "testkit.EmbeddedBroker", "testkit.Node", "testkit.PerigeeSimulation", "testkit.PerigeeTest",
        "testkit.SimulatedCluster", "testkit.TestkitError");

    private final Set<String> marked = new HashSet<>();
    private final Set<Class<?>> contexts = new HashSet<>();
    private final Set<Class<?>> choices = new HashSet<>();

    /**
     * Select among the classes of a build.
     *
     * @param markedClasses whose markers apply, by name: a released version may be older than the marker.
     */
    ApiTypes(final Collection<Class<?>> classes, final Collection<Class<?>> markedClasses)
    {
        markedClasses.stream().filter(ApiTypes::isOfClient).forEach(this::addMarks);
        for (final Class<?> type : classes)
        {
            if (type.getSimpleName().endsWith("Context"))
            {
                Arrays.stream(type.getFields()).filter(ApiTypes::isOperatorSetting).forEach(this::addSetting);
            }
        }
    }

    boolean contains(final Class<?> type)
    {
        return isWhole(type) || contexts.contains(type) || !isOfClient(type) &&
            Modifier.isPublic(type.getModifiers()) &&
            JavaApi.members(type).stream().anyMatch((member) -> isDeprecated((AnnotatedElement)member));
    }

    /** Whether a public or protected member of a type of the API belongs to it. */
    boolean contains(final Class<?> type, final Member member)
    {
        final Class<?> owner = member.getDeclaringClass();
        if (!isWhole(type))
        {
            // Most accessors of a server's contexts wire its parts.
            return owner.getName().startsWith(Product.PREFIX) &&
                (isDeprecated(owner) || isDeprecated((AnnotatedElement)member)) || contexts.contains(type) &&
                (member instanceof Field field ? isOperatorSetting(field) : member instanceof Constructor);
        }
        if (member instanceof Field field && isSetting(field) && !isOfClient(owner))
        {
            return isOperatorSetting(field);
        }
        return JavaApi.withSupertypes(type).stream().noneMatch((declaring) -> marked.contains(key(declaring, member)));
    }

    private boolean isWhole(final Class<?> type)
    {
        if (!JavaApi.isVisible(type.getModifiers()) ||
            shortName(type).startsWith("client.internal.") ||
            marked.contains(type.getName()))
        {
            return false;
        }
        return choices.contains(type) || isDeprecated(type) || (type.isMemberClass() ?
            isWhole(type.getDeclaringClass()) : isOfClient(type) || OF_OTHER_MODULES.contains(shortName(type)));
    }

    private void addMarks(final Class<?> type)
    {
        final boolean isInternal = type.isAnnotationPresent(Internal.class);
        if (isInternal)
        {
            marked.add(type.getName());
        }
        // Applications extend no internal class, so its protected methods stay internal where they are overridden.
        JavaApi.members(type).stream()
            .filter((member) -> ((AnnotatedElement)member).isAnnotationPresent(Internal.class) ||
            isInternal && Modifier.isProtected(member.getModifiers()))
            .forEach((member) -> marked.add(key(type, member)));
    }

    private void addSetting(final Field setting)
    {
        contexts.add(setting.getDeclaringClass());
        if (((ParameterizedType)setting.getGenericType()).getActualTypeArguments()[0] instanceof Class<?> value &&
            value.isEnum())
        {
            choices.add(value);
        }
    }

    private static String key(final Class<?> type, final Member member)
    {
        return type.getName() + "#" + member.getName() + (member instanceof Executable executable ?
            Stream.of(executable.getParameterTypes()).map(Class::getName).collect(joining(",", "(", ")")) : "");
    }

    private static boolean isSetting(final Field field)
    {
        return Modifier.isStatic(field.getModifiers()) && "settings.Setting".equals(shortName(field.getType()));
    }

    private static boolean isOperatorSetting(final Field field)
    {
        try
        {
            return isSetting(field) && null != Product.call(Product.valueOf(field), "name");
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static boolean isDeprecated(final AnnotatedElement element)
    {
        return element.isAnnotationPresent(Deprecated.class);
    }

    private static boolean isOfClient(final Class<?> type)
    {
        return CLIENT_PACKAGES.contains(shortName(type).split("\\.")[0]);
    }

    private static String shortName(final Class<?> type)
    {
        return type.getName().replace(Product.PREFIX, "");
    }
}
