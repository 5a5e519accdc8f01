package io.perigee.protocol;

import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Generates the reference of errors from {@link ErrorCode} and that of frames from the schema and {@link Limit}, and
 * compares the pages with the result.
 */
class ProtocolPageTest
{
    private static final List<String> SESSION_FIELDS = List.of("sessionId", "sequence");
    private static final List<String> SHARED_TYPES = List.of("sendHead", "messageFields");
    private static final String ERRORS = """
        # Error codes

        <!-- ProtocolPageTest generates this page from ErrorCode and ErrorKind. -->

        Commands and exceptions report these codes. The number of a code is also the `status` in [frames](frames.md) and
        callbacks, where 0 means success.

        ## Wait or stop

        Each code has a kind, which decides what all clients do. `ErrorCode.kind()` returns it, and
        `MQClientException.isTemporary(exception)` tells a program whether to repeat a failed call of either API.

        | kind | cause | a running client | `awaitConnected`, `awaitReady` | a classic send |
        |---|---|---|---|---|
        %s
        A client that **waits** reports the reason in `fault()` and in its log, and continues by itself once the cause
        is gone. If a client **stops**, the effect depends on the client:

        | client | effect of `FINAL` | particular rules |
        |---|---|---|
        | publisher, classic producer | That send fails. | A publisher repeats no refused send. A producer repeats \
        none whose queue was chosen, or that may be stored (PG-2008). |
        | subscriber, classic consumer | The queue or subscription is not read. | A consumer's `start()` throws if all \
        brokers answer `BLOCKED`, `DENIED` or `FINAL`. |
        | subscriber in log order | Each `poll` throws. | |
        | processor | `poll` throws, and [the input's queue waits](steps.md#refusals). | It does the same for an \
        output that is `DENIED`, or whose topic or queue is missing. |
        | service | The instance ends, [unless a snapshot helps](../services.md#failures). | It also ends if the topic \
        or queue of an output is missing. |
        | relay | It [waits for an operator](relay.md#faults). | Without the right `manage`, it can do without \
        last values. |
        | command | It exits. | It starts like `awaitConnected`, and always exits at `DENIED`. `pub` waits for 15 s. |

        ## Codes

        | code | kind | meaning and fix |
        |---|---|---|
        """;
    private static final String FRAMES = """
        # Frames

        <!-- ProtocolPageTest generates this page from the schema. -->

        These are the frames of the SBE schema `perigee-protocol.xml`, which is in the jar of `perigee-protocol`.
        [The protocol](../internals/protocol.md) explains how they are used.

        The schema has id %s and version %s. Each frame is listed with the length of its fixed block. `int32@8` is a
        field at offset 8 of that block, or of a row in a group. A **session frame** starts with `sessionId` and
        `sequence`, each an int64.
        """;

    @Test
    void shouldDescribeEveryError() throws IOException
    {
        final StringBuilder page = new StringBuilder(
            ERRORS.formatted(Stream.of(ErrorKind.values()).map(ProtocolPageTest::row).collect(Collectors.joining())));
        appendErrors(page);
        assertPage("errors.md", page);
    }

    @Test
    void shouldDescribeEveryFrame() throws Exception
    {
        final StringBuilder page = new StringBuilder();
        appendFrames(page);
        appendLimits(page);
        assertPage("frames.md", page);
    }

    private static void assertPage(final String name, final StringBuilder expected) throws IOException
    {
        final Path page = Path.of("..", "docs", "reference", name);
        if (Boolean.getBoolean("write.docs"))
        {
            Files.writeString(page, expected);
        }
        assertEquals(expected.toString(), Files.readString(page), page + " is not up to date. This writes it: " +
            "mvn test -pl protocol -am -Dtest=ProtocolPageTest " +
            "-Dsurefire.failIfNoSpecifiedTests=false -Dwrite.docs=true");
    }

    private static String row(final ErrorKind kind)
    {
        final String cause = switch (kind)
        {
            case NOTICE -> "The code reports an event or a result.";
            case BUSY -> "The broker can execute the request in a moment.";
            case FAILOVER -> "The session or the leader has changed.";
            case OUTAGE -> "The broker lacks room or replicas, or is closed for the request.";
            case ABSENT -> "A NameServer or a topic is missing, or others hold what the client needs.";
            case BLOCKED -> "An operator must renew credentials, raise a limit or change the setup.";
            case DENIED -> "The policy lacks the user or a right.";
            case FINAL -> "The program, its settings or the data must change.";
        };
        return "| `%s` | %s | %s | %s | %s |\n".formatted(kind, cause,
            kind.stopsClient() ? "stops" : kind.isTemporary() ? "waits" : "continues",
            kind.endsWait() ? "throws at once" : "waits", kind.isTemporary() ? "is retried" : "is not retried");
    }

    private static void appendErrors(final StringBuilder page)
    {
        for (final ErrorCode code : ErrorCode.values())
        {
            if (ErrorCode.OK != code)
            {
                final String text = sentence(code.sentence()) + " " + code.hint();
                page.append("| %s `%s` | `%s` | %s |\n"
                    .formatted(code.label(), code.name(), code.kind(), text.replace("|", "\\|")));
            }
        }
    }

    private static void appendLimits(final StringBuilder page)
    {
        page.append("\n## Limits\n\nThe field `reachedLimit` of a reply names a limit by its number:\n\n");
        for (final Limit limit : Limit.values())
        {
            page.append(limit.field(0) >> Integer.SIZE).append(". `").append(limit.setting()).append("`\n");
        }
    }

    private static void appendFrames(final StringBuilder page) throws Exception
    {
        final Element schema;
        try (InputStream in = ProtocolPageTest.class.getResourceAsStream("/perigee-protocol.xml"))
        {
            schema = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(in).getDocumentElement();
        }
        page.append(FRAMES.formatted(schema.getAttribute("id"), schema.getAttribute("version")));

        children(children(schema).get(0)).stream()
            .filter((type) -> SHARED_TYPES.contains(type.getAttribute("name")))
            .forEach((type) -> appendType(page, type));

        final List<Element> frames = children(schema).stream()
            .filter((child) -> "sbe:message".equals(child.getTagName()))
            .sorted(Comparator.comparing((frame) -> Integer.valueOf(frame.getAttribute("id"))))
            .toList();
        assertTrue(frames.size() > 20);
        for (final Element frame : frames)
        {
            appendFrame(page, frame);
        }
    }

    private static void appendType(final StringBuilder page, final Element type)
    {
        page.append("\n## The type ").append(type.getAttribute("name")).append("\n\n")
            .append(sentence(type.getAttribute("description"))).append(" Its fields follow each other:\n\n");
        for (final Element field : children(type))
        {
            final String description = field.getAttribute("description");
            page.append("- `").append(field.getAttribute("name")).append("` ")
                .append(field.getAttribute("primitiveType"))
                .append(description.isEmpty() ? "" : ": " + description).append('\n');
        }
    }

    private static void appendFrame(final StringBuilder page, final Element frame) throws ReflectiveOperationException
    {
        final String name = frame.getAttribute("name");
        final List<Element> fields = children(frame);
        final boolean isOfSession = SESSION_FIELDS.equals(
            fields.stream().limit(SESSION_FIELDS.size()).map((field) -> field.getAttribute("name")).toList());
        final int length = blockLength(fields);
        final Class<?> decoder = Class.forName("io.perigee.protocol." + name + "Decoder");
        assertEquals(decoder.getField("BLOCK_LENGTH").getInt(null), length, name);

        final String kind = (isOfSession ? "Session frame, " : "") + length + " bytes.";
        page.append("\n## ").append(frame.getAttribute("id")).append(' ').append(name).append("\n\n")
            .append((sentence(frame.getAttribute("description")) + " " + kind).strip()).append('\n');
        final int first = isOfSession ? SESSION_FIELDS.size() : 0;
        if (first < fields.size())
        {
            appendFields(page, fields, first, "");
            page.append('\n');
        }
    }

    private static void appendFields(
        final StringBuilder page, final List<Element> fields, final int first, final String indent)
    {
        for (int i = first; i < fields.size(); i++)
        {
            final Element field = fields.get(i);
            final String type = switch (field.getTagName())
            {
                case "field" -> field.getAttribute("type") + "@" + blockLength(fields.subList(0, i));
                case "group" -> "group of " + blockLength(children(field)) + "-byte rows";
                default -> field.getAttribute("type");
            };
            final String description = field.getAttribute("description");
            final boolean isOnSameLine = i > first && isBare(fields.get(i - 1)) && isBare(field);
            page.append(isOnSameLine ? ", " : "\n" + indent + "- ")
                .append('`').append(field.getAttribute("name")).append("` ").append(type)
                .append(description.isEmpty() ? "" : ": " + description);
            appendFields(page, children(field), 0, indent + "  ");
        }
    }

    private static boolean isBare(final Element field)
    {
        return !field.hasAttribute("description") && !"group".equals(field.getTagName());
    }

    private static int blockLength(final List<Element> fields)
    {
        return fields.stream()
            .filter((field) -> "field".equals(field.getTagName()))
            .mapToInt((field) -> switch (field.getAttribute("type"))
            {
                case "uint8" -> Byte.BYTES;
                case "int16", "uint16" -> Short.BYTES;
                case "int32" -> Integer.BYTES;
                case "int64" -> Long.BYTES;
                case "clusterName" -> BrokerRegisterDecoder.clusterLength();
                case "sendHead" -> SendHeadDecoder.ENCODED_LENGTH;
                case "messageFields" -> MessageFieldsDecoder.ENCODED_LENGTH;
                case "clockSteps" -> GroupStartReplyDecoder.stepsEncodingLength();
                default -> throw new AssertionError("no length for the type " + field.getAttribute("type"));
            })
            .sum();
    }

    private static String sentence(final String text)
    {
        return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    private static List<Element> children(final Element parent)
    {
        final List<Element> children = new ArrayList<>();
        for (Node node = parent.getFirstChild(); null != node; node = node.getNextSibling())
        {
            if (node instanceof Element child)
            {
                children.add(child);
            }
        }
        return children;
    }
}
