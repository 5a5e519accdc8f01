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
        final String decoder = frame.getAttribute("name") + "Decoder";
        final List<Element> groups = children(frame, "group");
        final List<Element> data = children(frame, "data");
        final boolean hasBytes = !areTexts(data);
        require(hasBytes ? 1 == data.size() + groups.size() : groups.size() <= 1, frame);
        String group = "-1, 0";
        for (final Element only : groups)
        {
            final String name = only.getAttribute("name");
            final List<Element> texts = children(only, "data");
            require(children(only, "group").isEmpty() && areTexts(texts), frame);
            group = decoder + "." + Character.toUpperCase(name.charAt(0)) + name.substring(1) +
                "Decoder.sbeBlockLength(), " + texts.size();
        }
        rows.append("        FrameGuard.layout(%s, %s.BLOCK_LENGTH, %s, %s, %s);\n"
            .formatted(frame.getAttribute("id"), decoder, group, hasBytes ? 0 : data.size(), hasBytes));
    }

    private static void require(final boolean isSupported, final Element frame)
    {
        if (!isSupported)
        {
            throw new IllegalArgumentException("FrameGuard cannot check the layout of " + frame.getAttribute("name") +
                ": a frame has one field of bytes, or at most one group and texts");
        }
    }

    private static boolean areTexts(final List<Element> data)
    {
        return data.stream().allMatch((field) -> !"bytes".equals(field.getAttribute("type")));
    }

    private static List<Element> children(final Element parent, final String tag)
    {
        final NodeList nodes = parent.getChildNodes();
        return IntStream.range(0, nodes.getLength()).mapToObj(nodes::item)
            .filter((node) -> tag.equals(node.getNodeName())).map(Element.class::cast).toList();
    }
}
