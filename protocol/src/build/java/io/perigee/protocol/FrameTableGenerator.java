package io.perigee.protocol;

import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** A step of the build: writes the class that tells {@code FrameGuard} the layout of each frame of the schema. */
public final class FrameTableGenerator
{
    private final StringBuilder rows = new StringBuilder();

    private FrameTableGenerator()
    {
    }

    /** @param args the schema, and the source file to write. */
    public static void main(final String[] args) throws IOException, ParserConfigurationException, SAXException
    {
        final FrameTableGenerator table = new FrameTableGenerator();
        children(DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(args[0]))
            .getDocumentElement(), "sbe:message").forEach(table::addFrame);
        Files.writeString(Path.of(args[1]), "package io.perigee.protocol;\n\nfinal class FrameTable\n{\n" +
            "    static void fill()\n    {\n" + table.rows + "    }\n}\n");
    }

    private void addFrame(final Element frame)
    {
        final String id = frame.getAttribute("id");
        final String decoder = frame.getAttribute("name") + "Decoder";
        final List<Element> groups = children(frame, "group");
        final List<Element> data = children(frame, "data");
        addBlock("block", id, frame, decoder, ".BLOCK_LENGTH");
        for (final Element group : groups)
        {
            final String name = group.getAttribute("name");
            final List<Element> texts = children(group, "data");
            require(1 == groups.size() && 0 == since(group) && children(group, "group").isEmpty() &&
                texts.stream().allMatch((text) -> isText(text) && 0 == since(text)), frame);
            addBlock("groupBlock", id, group,
                decoder + "." + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "Decoder",
                ".sbeBlockLength()");
            texts.forEach((text) -> add("groupText", id));
        }
        for (final Element field : data)
        {
            require(isText(field) || 1 == data.size() + groups.size() && 0 == since(field), frame);
            add(isText(field) ? "text" : "bytes", isText(field) ? id + ", " + since(field) : id);
        }
    }

    /** From the newest version back: a block of an older one ends before the first field that it lacks. */
    private void addBlock(
        final String row, final String id, final Element block, final String decoder, final String length)
    {
        add(row, id + ", Integer.MAX_VALUE, " + decoder + length);
        final List<Element> fields = children(block, "field");
        for (int i = fields.size() - 1; i >= 0 && since(fields.get(i)) > 0; i--)
        {
            add(row, id + ", " + since(fields.get(i)) + ", " +
                decoder + "." + fields.get(i).getAttribute("name") + "EncodingOffset()");
        }
    }

    private void add(final String row, final String arguments)
    {
        rows.append("        FrameGuard.").append(row).append('(').append(arguments).append(");\n");
    }

    private static void require(final boolean isSupported, final Element frame)
    {
        if (!isSupported)
        {
            throw new IllegalArgumentException("FrameGuard cannot check the layout of " + frame.getAttribute("name") +
                ": a frame has one field of bytes, or at most one group and texts, and only its own texts may grow");
        }
    }

    private static boolean isText(final Element data)
    {
        return "text".equals(data.getAttribute("type"));
    }

    private static int since(final Element element)
    {
        return element.hasAttribute("sinceVersion") ? Integer.parseInt(element.getAttribute("sinceVersion")) : 0;
    }

    private static List<Element> children(final Element parent, final String tag)
    {
        final NodeList nodes = parent.getChildNodes();
        return IntStream.range(0, nodes.getLength()).mapToObj(nodes::item)
            .filter((node) -> tag.equals(node.getNodeName())).map(Element.class::cast).toList();
    }
}
