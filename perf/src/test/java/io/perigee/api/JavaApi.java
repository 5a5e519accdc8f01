package io.perigee.api;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static java.util.stream.Collectors.joining;

/**
 * The entries of Java types: what a program can call, read, extend or must implement. Names omit the prefixes
 * {@code io.perigee} and {@code java.lang}.
 */
final class JavaApi
{
    /** Every class has them, at least from {@link Object}. */
    private static final Set<String> OF_OBJECT = Set.of("equals(Object)", "hashCode()", "toString()");

    private final Api api;
    private final ApiTypes types;

    JavaApi(final Api api, final ApiTypes types)
    {
        this.api = api;
        this.types = types;
    }

    void add(final Class<?> type)
    {
        final String entry = "java " + name(type);
        api.offer(entry + kind(type) + list(" <", type.getTypeParameters(), ">"));
        final Set<String> seen = new HashSet<>(OF_OBJECT);
        for (final Class<?> owner : withSupertypes(type))
        {
            final boolean isForeign = !owner.getName().startsWith(Product.PREFIX);
            final boolean isListed = owner != type && (isForeign || types.contains(owner));
            if (isListed && !type.isEnum() && !Set.of(Object.class, Record.class).contains(owner))
            {
                api.offer(entry + " is " + name(owner));
            }
            for (final Member member : members(owner))
            {
                if (isMemberOf(type, member) && types.contains(type, member))
                {
                    add(type, member, seen.add(erased(member)) && !isListed);
                }
            }
        }
        if (isExtendable(type))
        {
            api.offer(entry + " extendable");
            abstractMethods(type).forEach((method) -> api.require(entry + " extendable", method));
        }
    }

    /** The type first, and each class before its superclass. */
    static Set<Class<?>> withSupertypes(final Class<?> type)
    {
        final Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
        if (null != type.getSuperclass())
        {
            all.addAll(withSupertypes(type.getSuperclass()));
        }
        Stream.of(type.getInterfaces()).forEach((implemented) -> all.addAll(withSupertypes(implemented)));
        return all;
    }

    /** The public and protected members that a type declares. */
    static List<Member> members(final Class<?> type)
    {
        return Stream.<Member[]>of(type.getDeclaredConstructors(), type.getDeclaredFields(), type.getDeclaredMethods())
            .flatMap(Stream::of)
            .filter((member) -> isVisible(member.getModifiers()) && !member.isSynthetic())
            .toList();
    }

    static boolean isVisible(final int modifiers)
    {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private void add(final Class<?> type, final Member member, final boolean isOffered)
    {
        final int modifiers = member.getModifiers();
        final String entry = "java " + name(type) + "#" + signature(member) +
            (Modifier.isStatic(modifiers) ? " static" : "");
        final boolean isProtected = Modifier.isProtected(modifiers) ||
            member instanceof Constructor && Modifier.isAbstract(type.getModifiers());
        final boolean isFinal = Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers) &&
            (member instanceof Field || isExtendable(type));
        implyWeakerForms(entry, member, isProtected, isFinal);
        if (isOffered && (!isProtected || isExtendable(type)))
        {
            api.offer(entry + (isProtected ? " protected" : "") + (isFinal ? " final" : ""));
        }
    }

    private void implyWeakerForms(
        final String entry, final Member member, final boolean isProtected, final boolean isFinal)
    {
        // A member may become public, or cease to be final.
        for (final String access : isProtected ? List.of(" protected") : List.of("", " protected"))
        {
            api.imply(entry + access + " final");
            api.imply(entry + access + (isFinal ? " final" : ""));
        }
        if (member instanceof Method method && 1 == method.getTypeParameters().length &&
            method.getGenericReturnType().equals(method.getTypeParameters()[0]))
        {
            // A result may become a type variable with the former type as its bound.
            api.imply(entry.replace("): " + name(method.getGenericReturnType()), "): " + name(method.getReturnType())));
        }
    }

    private static String kind(final Class<?> type)
    {
        return type.isInterface() ? " interface" : type.isEnum() ? " enum" : " class";
    }

    /** Whether a type declares or inherits a member that it or a supertype declares. */
    static boolean isMemberOf(final Class<?> type, final Member member)
    {
        return type == member.getDeclaringClass() || member instanceof Field || member instanceof Method &&
            !(Modifier.isStatic(member.getModifiers()) && member.getDeclaringClass().isInterface());
    }

    private static boolean isExtendable(final Class<?> type)
    {
        return !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isAnnotation() &&
            (type.isInterface() || members(type).stream().anyMatch(Constructor.class::isInstance));
    }

    /** Also internal ones: an implementation must have them all the same. */
    private static Stream<String> abstractMethods(final Class<?> type)
    {
        final Set<String> seen = new HashSet<>();
        final Stream<Member> protectedMethods = withSupertypes(type).stream()
            .flatMap((owner) -> members(owner).stream())
            .filter((member) -> seen.add(erased(member)) && Modifier.isProtected(member.getModifiers()));
        return Stream.concat(Stream.of(type.getMethods()), protectedMethods)
            .filter((member) -> Modifier.isAbstract(member.getModifiers()))
            .map(JavaApi::erased)
            .filter((method) -> !OF_OBJECT.contains(method));
    }

    private static String signature(final Member member)
    {
        if (member instanceof Field field)
        {
            // Compilers copy such values into programs.
            final boolean isConstant = Modifier.isStatic(field.getModifiers()) &&
                Modifier.isFinal(field.getModifiers()) &&
                (field.getType().isPrimitive() || String.class == field.getType());
            return field.getName() + ": " + name(field.getGenericType()) +
                (isConstant ? " = " + escape(String.valueOf(Product.valueOf(field))) : "");
        }

        final Executable executable = (Executable)member;
        final String parameters = list("", executable.getGenericParameterTypes(), "");
        final Type[] checked = Stream.of(executable.getExceptionTypes())
            .filter((thrown) -> !RuntimeException.class.isAssignableFrom(thrown))
            .sorted((one, other) -> one.getName().compareTo(other.getName()))
            .toArray(Type[]::new);
        return (member instanceof Method ? member.getName() : "new") +
            "(" + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")" +
            (member instanceof Method method ? ": " + name(method.getGenericReturnType()) : "") +
            list(" throws ", checked, "");
    }

    private static String erased(final Member member)
    {
        return member.getName() +
            (member instanceof Executable executable ? "(" + list("", executable.getParameterTypes(), "") + ")" : "");
    }

    private static String escape(final String text)
    {
        return text.chars().mapToObj((c) -> c <= ' ' || c > '~' ? String.format("\\x%02x", c) : Character.toString(c))
            .collect(joining());
    }

    private static String list(final String prefix, final Type[] listed, final String suffix)
    {
        return 0 == listed.length ? "" : Stream.of(listed).map(JavaApi::name).collect(joining(", ", prefix, suffix));
    }

    private static String name(final Type type)
    {
        return type.getTypeName().replace(Product.PREFIX, "").replaceAll("java\\.lang\\.(?=[A-Z])", "");
    }
}
