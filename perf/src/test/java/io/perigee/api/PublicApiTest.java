package io.perigee.api;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The public API only grows. Each version has a list of the entries that it added.
 * <p>
 * {@code -Dapi.append} adds new entries to the list of this version. With {@code -Dapi.from=CHECKOUT} it adds those of
 * the distribution that is built there, to the list that {@code -Dapi.version} names; a wider selection needs that.
 */
class PublicApiTest
{
    private static final Path LISTS = Path.of("src", "test", "resources", "api");
    /** The CRC-32 of the list of each released version. */
    private static final Map<String, Long> RELEASED =
        Map.of("0.2", 3_141_247_882L, "0.3", 939_469_114L, "0.4", 2_544_735_852L, "0.5", 2_053_474_422L);
    private static final String APPEND =
        "mvn -q -pl perf -am test -Dtest=PublicApiTest -Dsurefire.failIfNoSpecifiedTests=false -Dapi.append";

    @Test
    void shouldOfferExactlyTheListedApi() throws Exception
    {
        final Product current = Product.current();
        final String from = System.getProperty("api.from");
        final Api api = read(null == from ? current : Product.builtIn(Path.of(from)), current);
        final Set<String> listed = listed();

        // A released version lacks the entries of later ones.
        final List<String> breaks = null == from ? api.breaks(listed) : List.of();
        assertTrue(breaks.isEmpty(), () -> "These changes break users. Keep the old form beside the new one, and " +
            "give a new method or argument a default:\n" + String.join("\n", breaks) + "\n");

        final List<String> unlisted = api.unlisted(listed);
        if (null != System.getProperty("api.append"))
        {
            Files.write(list(System.getProperty("api.version", version())), unlisted,
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return;
        }
        assertTrue(unlisted.isEmpty(), () -> "These entries are public and not listed:\n" +
            String.join("\n", unlisted) + "\nHide them, mark them as @Internal, or promise them with:\n" + APPEND);
    }

    @Test
    void shouldNotChangeListsOfReleasedVersions() throws IOException
    {
        assertFalse(RELEASED.containsKey(version()), "the version in pom.xml is released");
        for (final Map.Entry<String, Long> released : RELEASED.entrySet())
        {
            final CRC32 crc = new CRC32();
            crc.update(String.join("\n", Files.readAllLines(list(released.getKey()))).getBytes(StandardCharsets.UTF_8));
            assertEquals(released.getValue(), crc.getValue(), list(released.getKey()) + " was changed");
        }
    }

    private static Api read(final Product product, final Product current) throws Exception
    {
        final Api api = new Api();
        final ApiTypes types = new ApiTypes(product.classes(), current.classes());
        product.classes().stream().filter(types::contains).forEach(new JavaApi(api, types)::add);
        final CommandApi commands = new CommandApi(api, product);
        commands.add();
        new OutputApi(api, product).add(commands.verbs());
        return api;
    }

    private static Set<String> listed() throws IOException
    {
        final Set<String> listed = new HashSet<>();
        try (Stream<Path> lists = Files.list(LISTS))
        {
            for (final Path list : lists.toList())
            {
                listed.addAll(Files.readAllLines(list));
            }
        }
        return listed;
    }

    private static Path list(final String version)
    {
        return LISTS.resolve(version + ".txt");
    }

    private static String version() throws IOException
    {
        return Pattern.compile("<version>(\\d+\\.\\d+)").matcher(Files.readString(Path.of("pom.xml"))).results()
            .findFirst().orElseThrow().group(1);
    }
}
