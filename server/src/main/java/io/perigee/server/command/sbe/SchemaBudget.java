package io.perigee.server.command.sbe;

import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.Sizes;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the work for an SBE schema and its includes, before the parser of SBE holds them in memory. That parser copies
 * a type for each use, so types that refer to each other multiply.
 */
final class SchemaBudget extends DefaultHandler
{
    private static final int MAX_FILES = 100;
    private static final int MAX_DEPTH = 64;
    private static final int MAX_ELEMENTS = 200_000;
    private static final List<String> TYPES = List.of("composite", "enum", "set");

    /** The attribute "type" of each element, or null. */
    private final List<String> elements = new ArrayList<>();
    /** The same for the elements within each named type. */
    private final Map<String, List<String>> elementsByType = new HashMap<>();
    private List<String> openType;
    private int openTypeDepth;
    private int depth;
    private int fileCount;
    private int expandedCount;
    private long lengthBytes;

    /** @throws SAXException if the XML is not well-formed, or exceeds a limit. */
    static void check(final Path file) throws IOException, SAXException, ParserConfigurationException
    {
        final SAXParserFactory factory = SAXParserFactory.newDefaultNSInstance();
        factory.setXIncludeAware(true);
        final SAXParser parser = factory.newSAXParser();
        parser.setProperty("jdk.xml.totalEntitySizeLimit", Integer.toString(TextFile.MAX_LENGTH));

        final SchemaBudget budget = new SchemaBudget();
        budget.charge(file.toFile());
        parser.parse(file.toFile(), budget);
        budget.expand(budget.elements, 0);
    }

    @Override
    public InputSource resolveEntity(final String publicId, final String systemId) throws SAXException
    {
        if (systemId.startsWith("file:"))
        {
            charge(new File(URI.create(systemId.replace(" ", "%20")).getSchemeSpecificPart()));
        }
        return null;
    }

    @Override
    public void startElement(final String uri, final String name, final String fullName, final Attributes attributes)
        throws SAXException
    {
        elements.add(attributes.getValue("type"));
        checkSize(++depth, elements.size());
        if (null != openType)
        {
            openType.add(attributes.getValue("type"));
        }
        else if (TYPES.contains(name) && null != attributes.getValue("name"))
        {
            openType = elementsByType.computeIfAbsent(attributes.getValue("name"), (key) -> new ArrayList<>());
            openTypeDepth = depth;
        }
    }

    @Override
    public void endElement(final String uri, final String name, final String fullName)
    {
        if (depth-- == openTypeDepth)
        {
            openType = null;
        }
    }

    private void charge(final File file) throws SAXException
    {
        lengthBytes += file.length();
        if (file.exists() && !file.isFile())
        {
            throw new SAXException("it includes " + file + ", which is not a regular file");
        }
        if (++fileCount > MAX_FILES || lengthBytes > TextFile.MAX_LENGTH)
        {
            throw new SAXException(
                "with its includes it has more than " + MAX_FILES + " files or " + Sizes.text(TextFile.MAX_LENGTH));
        }
    }

    private void expand(final List<String> types, final int level) throws SAXException
    {
        for (final String type : types)
        {
            checkSize(level, ++expandedCount);
            expand(elementsByType.getOrDefault(type, List.of()), level + 1);
        }
    }

    private static void checkSize(final int levels, final int elementCount) throws SAXException
    {
        if (levels > MAX_DEPTH || elementCount > MAX_ELEMENTS)
        {
            throw new SAXException(
                "with its types expanded it has more than " + MAX_DEPTH + " levels or " + MAX_ELEMENTS + " elements");
        }
    }
}
