package io.perigee.api;

import io.perigee.client.annotation.Internal;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import static java.util.stream.Collectors.joining;

/**
 * Decides which types and members belong to the API:
 * <ul>
 * <li>all public ones of the client, except for those in {@code client.internal} or marked as {@link Internal};</li>
 * <li>of other modules, the test kit, and the types that embed and configure a server;</li>
 * <li>all that are deprecated, because they exist only for older programs;</li>
 * <li>every public type that the API exposes as a supertype or in a signature, and so on.</li>
 * </ul>
 * Exposure ends at the generated codecs of frames, whose constants change with the schema, and at the accessors with
 * which the contexts of a server wire its parts.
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
        "transport.aeron.driver.MediaDriverContext",
        "testkit.EmbeddedBroker", "testkit.Node", "testkit.PerigeeSimulation", "testkit.PerigeeTest",
        "testkit.ServiceReplay", "testkit.SimulatedCluster", "testkit.TestkitError");

    private final Set<String> marked = new HashSet<>();
    private final Set<Class<?>> contexts = new HashSet<>();
    private final Set<Class<?>> exposed = new HashSet<>();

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
                Arrays.stream(type.getFields()).filter(ApiTypes::isOperatorSetting)
                    .forEach((setting) -> contexts.add(setting.getDeclaringClass()));
            }
        }
        final Deque<Class<?>> unread = new ArrayDeque<>(classes.stream().filter(this::contains).toList());
        while (!unread.isEmpty())
        {
            exposedBy(unread.poll()).filter((type) -> canBeExposed(type) && exposed.add(type)).forEach(unread::add);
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
        return exposed.contains(type) || isDeprecated(type) || (type.isMemberClass() ?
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

    private boolean canBeExposed(final Class<?> type)
    {
        return type.getName().startsWith(Product.PREFIX) && !isOfClient(type) &&
            JavaApi.isVisible(type.getModifiers()) && !contexts.contains(type) &&
            !shortName(type).matches("protocol\\.\\w+(En|De)coder");
    }

    private Stream<Class<?>> exposedBy(final Class<?> type)
    {
        final Set<Class<?>> owners = JavaApi.withSupertypes(type);
        final Stream<Class<?>> related = Stream.concat(owners.stream(), Stream.of(type.getClasses()));
        return Stream.concat(related.filter((other) -> isWhole(type)), owners.stream()
            .filter((owner) -> owner == type || !contains(owner))
            .flatMap((owner) -> JavaApi.members(owner).stream())
            .filter((member) -> JavaApi.isMemberOf(type, member) && contains(type, member))
            .flatMap(ApiTypes::signature)
            .flatMap(ApiTypes::classesIn));
    }

    private static Stream<Type> signature(final Member member)
    {
        if (member instanceof Executable executable)
        {
            return Stream.of(executable.getGenericParameterTypes(), executable.getGenericExceptionTypes(),
                new Type[] {member instanceof Method method ? method.getGenericReturnType() : void.class})
                .flatMap(Stream::of);
        }
        return Stream.of(((Field)member).getGenericType());
    }

    private static Stream<Class<?>> classesIn(final Type type)
    {
        if (type instanceof Class<?> plain)
        {
            return plain.isArray() ? classesIn(plain.getComponentType()) : Stream.of(plain);
        }
        if (type instanceof GenericArrayType array)
        {
            return classesIn(array.getGenericComponentType());
        }
        if (type instanceof ParameterizedType generic)
        {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                .flatMap(ApiTypes::classesIn);
        }
        if (type instanceof WildcardType wildcard)
        {
            return Stream.of(wildcard.getUpperBounds(), wildcard.getLowerBounds()).flatMap(Stream::of)
                .flatMap(ApiTypes::classesIn);
        }
        // The arguments of a bound can name the variable again.
        return Stream.of(((TypeVariable<?>)type).getBounds())
            .flatMap((bound) -> classesIn(bound instanceof ParameterizedType generic ? generic.getRawType() : bound));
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
