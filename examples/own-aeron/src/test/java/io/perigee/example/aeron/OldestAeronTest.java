package io.perigee.example.aeron;

import io.aeron.AeronVersion;
import io.aeron.driver.MediaDriverVersion;
import io.perigee.transport.aeron.driver.AeronMember;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The client is compiled with the pinned Aeron and Agrona. Each of their classes, members and constants that it uses
 * must be the same in the oldest version that the manual promises, which is on the class path of this module. Calls
 * that differ belong into {@code AeronVersions}.
 */
class OldestAeronTest
{
    private static final Path CHECKOUT = Path.of("..", "..");
    private static final List<String> MODULES = List.of("settings", "journal", "transport-aeron", "client");
    private static final Pattern LIBRARY_CLASS = Pattern.compile("(io/aeron|org/agrona)/[\\w/$]+");
    private static final Pattern LOOKUP_BY_NAME = Pattern.compile("java/lang/(Class|ClassLoader|.*Lookup)\\." +
        "(forName|loadClass|bind|find\\w+|get(Declared)?(Field|Method|Constructor)s?):.*");
    private static final int LINKED_FLAGS = Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC | Modifier.INTERFACE;

    private static final Map<String, ClassFile> CLIENT = new HashMap<>();
    private static final Map<String, ClassFile> PINNED = new HashMap<>();
    private static final Map<String, ClassFile> OLDEST = new HashMap<>();

    private final Set<String> differences = new TreeSet<>();

    @BeforeAll
    static void readClasses() throws Exception
    {
        for (final String module : MODULES)
        {
            read(CHECKOUT.resolve(module).resolve("target/classes"), CLIENT);
        }
        for (final String jar : List.of("aeron-client.jar", "aeron-driver.jar", "agrona.jar"))
        {
            read(Path.of("target", "pinned-aeron", jar), PINNED);
        }
        read(Path.of(AeronVersion.class.getProtectionDomain().getCodeSource().getLocation().toURI()), OLDEST);
    }

    @Test
    void shouldTestTheVersionThatTheManualPromises() throws IOException
    {
        assertEquals(AeronVersion.VERSION, MediaDriverVersion.VERSION);
        assertTrue(Files.readString(CHECKOUT.resolve("docs/reference/client.md"))
            .contains("Use " + AeronVersion.VERSION + " or newer"));
    }

    @Test
    void shouldFindEachClassAndMember()
    {
        for (final ClassFile user : CLIENT.values())
        {
            for (final String name : user.names(LIBRARY_CLASS))
            {
                check(OLDEST.containsKey(name) && isLinkedAlike(PINNED.get(name).access(), OLDEST.get(name).access()),
                    user, "uses " + name);
            }
            user.references().forEach((used) -> checkMember(user, "uses", used.owner(), used.member()));
        }
        assertEquals(Set.of(), differences);
    }

    /** A method that overrides nothing in the oldest version would link, and never be called. */
    @Test
    void shouldOverrideAndImplementTheSameMethods()
    {
        for (final ClassFile user : CLIENT.values())
        {
            user.members.keySet().stream().filter((member) -> !member.startsWith("<") && member.contains("(")).forEach(
                (method) -> user.supertypes().forEach((parent) -> checkMember(user, "overrides", parent, method)));
            // The interfaces of lambdas are among these names.
            for (final String name : user.names(LIBRARY_CLASS))
            {
                final Set<String> implemented = abstractMethods(PINNED, name);
                if (1 == implemented.size() || user.supertypes().anyMatch(name::equals))
                {
                    check(implemented.containsAll(abstractMethods(OLDEST, name)), user, "implements " + name);
                }
            }
        }
        assertEquals(Set.of(), differences);
    }

    /** A class file names only the class of a copied constant, so the name of the field is searched in the source. */
    @Test
    void shouldCopyOnlyConstantsWithTheSameValue() throws IOException
    {
        for (final ClassFile user : CLIENT.values())
        {
            for (final String name : user.names(LIBRARY_CLASS).stream().filter(OLDEST::containsKey).toList())
            {
                for (final Map.Entry<String, Object> constant : PINNED.get(name).constants.entrySet())
                {
                    check(constant.getValue().equals(OLDEST.get(name).constants.get(constant.getKey())) ||
                        !hasInSource(user, name.replaceAll(".*[/$]", "") + "." + constant.getKey()),
                        user, "copies " + name + "." + constant.getKey());
                }
            }
        }
        assertEquals(Set.of(), differences);
    }

    /** The oldest version has another setter for its executor, no resource agent, and its sockets in arrays. */
    @Test
    void shouldFindEachMemberThatIsUsedByReflection()
    {
        assertEquals(
            Set.of(AeronMember.ASYNC_EXECUTOR_ENABLED, AeronMember.RESOURCE_THREAD_FACTORY,
            AeronMember.RESOURCE_COMMANDS, AeronMember.SENDER_SOCKETS, AeronMember.RECEIVER_SOCKETS),
            Stream.of(AeronMember.values()).filter(AeronMember::isMissing).collect(toSet()));
    }

    /** Besides the two lists of members, the transport looks up only the fields VERSION and {@code Agent.doWork}. */
    @Test
    void shouldReflectOnAeronInOnePlace()
    {
        final Set<String> lookups = CLIENT.values().stream()
            .filter((user) -> user.name().contains("/aeron/") && !user.name().matches(".*/(Aeron|Jdk)Member"))
            .flatMap((user) -> user.references().stream()
            .filter((used) -> LOOKUP_BY_NAME.matcher(used.owner() + "." + used.member()).matches())
            .map((used) -> user.name().replaceAll(".*/", "") + " " + used.member().split(":")[0]))
            .collect(toSet());

        assertEquals(Set.of("AeronVersions getField", "DriverSockets findVirtual"), lookups);
    }

    private void checkMember(final ClassFile user, final String verb, final String owner, final String member)
    {
        final Integer pinned = accessOf(PINNED, owner, member);
        if (null != pinned && 0 != (pinned & (Modifier.PUBLIC | Modifier.PROTECTED)))
        {
            final Integer oldest = accessOf(OLDEST, owner, member);
            check(null != oldest && isLinkedAlike(pinned, oldest), user, verb + " " + owner + "." + member);
        }
    }

    private void check(final boolean isSame, final ClassFile user, final String use)
    {
        if (!isSame)
        {
            differences.add(user.name() + " " + use + "\n");
        }
    }

    private static boolean isLinkedAlike(final int pinned, final int oldest)
    {
        return (pinned & LINKED_FLAGS) == (oldest & LINKED_FLAGS) &&
            (Modifier.isFinal(pinned) || !Modifier.isFinal(oldest));
    }

    /** Returns null for a member that is missing, or belongs to the JDK. */
    private static Integer accessOf(final Map<String, ClassFile> library, final String owner, final String member)
    {
        return withSupertypes(library, owner).limit(member.startsWith("<init>") ? 1 : Long.MAX_VALUE)
            .map((type) -> type.members.get(member)).filter(Objects::nonNull).findFirst().orElse(null);
    }

    private static Set<String> abstractMethods(final Map<String, ClassFile> library, final String name)
    {
        return withSupertypes(library, name).flatMap((type) -> type.members.entrySet().stream())
            .filter((member) -> Modifier.isAbstract(member.getValue())).map(Map.Entry::getKey)
            .filter((method) -> Modifier.isAbstract(accessOf(library, name, method))).collect(toSet());
    }

    private static Stream<ClassFile> withSupertypes(final Map<String, ClassFile> library, final String name)
    {
        final ClassFile type = library.getOrDefault(name, CLIENT.get(name));
        return null == type ? Stream.empty() :
            Stream.concat(Stream.of(type), type.supertypes().flatMap((parent) -> withSupertypes(library, parent)));
    }

    private static boolean hasInSource(final ClassFile user, final String words) throws IOException
    {
        for (final String module : MODULES)
        {
            final Path source = CHECKOUT.resolve(module + "/src/main/java/" + user.name().split("\\$")[0] + ".java");
            if (Files.exists(source))
            {
                return Pattern.compile(Pattern.quote(words) + "\\b").matcher(Files.readString(source)).find();
            }
        }
        return false;
    }

    private static void read(final Path location, final Map<String, ClassFile> classes) throws IOException
    {
        try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location);
            Stream<Path> files = Files.walk(null == jar ? location : jar.getPath("/")))
        {
            for (final Path file : files.filter((found) -> found.toString().endsWith(".class")).toList())
            {
                final ClassFile type = new ClassFile(Files.readAllBytes(file));
                classes.put(type.name(), type);
            }
        }
    }
}
