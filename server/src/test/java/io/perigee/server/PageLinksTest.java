package io.perigee.server;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the links between pages, and the pages that code and messages name.
 */
class PageLinksTest
{
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]+))?\\)");
    private static final Pattern SOURCE = Pattern.compile("[a-z-]+/src/main/java/[\\w/]+\\.java");
    private static final Pattern MENTION = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");

    /** A link must also work in the tarball, which has only the files that scripts/package copies. */
    @Test
    void shouldLinkOnlyToPackagedFilesAndToEachPage() throws IOException
    {
        final Stream<String> mapped =
            SOURCE.matcher(Files.readString(ROOT.resolve("docs/internals/code.md"))).results().map(MatchResult::group);
        final List<Path> packaged =
            Stream.concat(Files.readAllLines(ROOT.resolve("dist/src/documentation.txt")).stream(), mapped)
            .map(ROOT::resolve).flatMap(PageLinksTest::files).toList();
        final Set<Path> unlinked = new HashSet<>(files(ROOT.resolve("docs")).toList());
        final List<String> broken = new ArrayList<>();
        for (final Path page : packaged.stream().filter((file) -> file.toString().endsWith(".md")).toList())
        {
            final Matcher link = LINK.matcher(prose(page));
            while (link.find())
            {
                final Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
                if (!packaged.contains(target) || !exists(target, link.group(2)))
                {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
                else if (!target.equals(page))
                {
                    unlinked.remove(target);
                }
            }
        }
        assertEquals(List.of(), broken);
        assertEquals(Set.of(), unlinked);
    }

    @Test
    void shouldNameOnlyExistingPagesInCode() throws IOException
    {
        final List<String> broken = new ArrayList<>();
        int mentions = 0;
        for (final Path file : sources())
        {
            final Matcher mention = MENTION.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            while (mention.find())
            {
                mentions++;
                if (!exists(ROOT.resolve(mention.group(1)), mention.group(2)))
                {
                    broken.add(ROOT.relativize(file) + ": " + mention.group());
                }
            }
        }
        assertTrue(mentions > 20);
        assertEquals(List.of(), broken);
    }

    private static List<Path> sources()
    {
        final Stream<Path> ofModules = Stream.of(ROOT.toFile().list()).flatMap(
            (module) -> Stream.of("pom.xml", "src/main", "src/test/java").map(ROOT.resolve(module)::resolve));
        final Stream<Path> others = Stream.of("pom.xml", ".ci", "scripts", "dist/src", "perf/gate").map(ROOT::resolve);
        return Stream.concat(ofModules, others).filter(Files::exists).flatMap(PageLinksTest::files).toList();
    }

    private static Stream<Path> files(final Path path)
    {
        final File[] children = path.toFile().listFiles();
        return null == children ? Stream.of(path) : Stream.of(children).flatMap((child) -> files(child.toPath()));
    }

    private static boolean exists(final Path file, final String anchor) throws IOException
    {
        return Files.exists(file) && (null == anchor ||
            prose(file).lines().filter((line) -> line.startsWith("#")).anyMatch((line) -> anchor.equals(anchor(line))));
    }

    private static String anchor(final String heading)
    {
        return heading.toLowerCase(Locale.ROOT).replaceAll("^#+ |[^\\w -]", "").replace(' ', '-');
    }

    private static String prose(final Path page) throws IOException
    {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }
}
