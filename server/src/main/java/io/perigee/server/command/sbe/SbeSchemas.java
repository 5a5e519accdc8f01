package io.perigee.server.command.sbe;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.ValueSink;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.xml.sax.InputSource;
import uk.co.real_logic.sbe.otf.OtfHeaderDecoder;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.Message;
import uk.co.real_logic.sbe.xml.MessageSchema;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Decodes bodies that start with the SBE message header of a known schema. Safe for arbitrary bodies, and thread-safe.
 */
public final class SbeSchemas
{
    /** Among the files of one schema: the oldest that is as new as the message, or else the newest. */
    private static final Comparator<Match> BEST_FIRST = Comparator.comparing((Match match) -> null == match.template())
        .thenComparing((match) -> match.schema.version() < match.version)
        .thenComparing((match) -> Math.abs(match.schema.version() - match.version));

    private final List<Schema> schemas;

    public SbeSchemas(final List<Path> files)
    {
        schemas = files.stream().map(SbeSchemas::read).toList();
    }

    /**
     * Decode a body.
     *
     * @param maxLength of the result, in characters.
     * @return the name of its template with its fields as JSON or an error; null if no schema has its header.
     */
    public Map<String, String> decode(final byte[] body, final int maxLength)
    {
        final Match match = match(body);
        if (null == match)
        {
            return null;
        }

        try
        {
            final JsonText fields = new JsonText();
            match.read(fields, maxLength);
            return Map.of("template", match.name(), "fields", fields.toString());
        }
        catch (final CommandException ex)
        {
            return Map.of("template", match.name(), "error", ex.getMessage());
        }
    }

    /** The names of the values of all templates, in the order of the files and of their ids. Some may be repeated. */
    public Stream<String> fieldNames()
    {
        return schemas.stream()
            .flatMap((file) -> file.schema.messages().stream().sorted(Comparator.comparingInt(Message::id)))
            .flatMap((template) -> template.fields().stream()).flatMap(SbeReader::names);
    }

    /** Null if no schema has the header of the body. */
    public Match match(final byte[] body)
    {
        final DirectBuffer buffer = new UnsafeBuffer(body);
        return schemas.stream().map((schema) -> schema.match(buffer)).filter(Objects::nonNull).min(BEST_FIRST)
            .orElse(null);
    }

    private static Schema read(final Path file)
    {
        if (!Files.isRegularFile(file) || !Files.isReadable(file))
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, "the schema " + file + " cannot be read");
        }

        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        try
        {
            // The parser of SBE would also print errors of the syntax to standard error.
            SchemaBudget.check(file);
            final ParserOptions options = ParserOptions.builder().xIncludeAware(true).stopOnError(true)
                .errorPrintStream(new PrintStream(errors, true, UTF_8)).build();
            final MessageSchema schema = XmlSchemaParser.parse(new InputSource(file.toUri().toString()), options);

            return new Schema(schema, new SbeLayouts(schema.byteOrder()),
                new OtfHeaderDecoder(new IrGenerator().generate(schema).headerStructure()));
        }
        catch (final Exception ex)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, file + " is no valid SBE schema" +
                (ex instanceof NullPointerException ? "" : ": " + Failures.firstLine(String.valueOf(ex.getMessage()))),
                "Name the XML file from which your codecs are generated, saved in the encoding that it declares.", ex);
        }
    }

    private record Schema(MessageSchema schema, SbeLayouts layouts, OtfHeaderDecoder header)
    {
        /** Null if the body does not start with a header of this schema. */
        Match match(final DirectBuffer body)
        {
            try
            {
                return body.capacity() < header.encodedLength() || schema.id() != header.getSchemaId(body, 0) ? null :
                    new Match(schema, layouts, body, header.getTemplateId(body, 0), header.getSchemaVersion(body, 0),
                    header.getBlockLength(body, 0));
            }
            catch (final IllegalStateException ignore)
            {
                // A field of 32 bits is too large for a header.
                return null;
            }
        }
    }

    /**
     * A body with its schema.
     *
     * @param schema      that fits best.
     * @param layouts     of that schema.
     * @param body        with its header.
     * @param templateId  as in that header.
     * @param version     as in that header.
     * @param blockLength as in that header.
     */
    public record Match(
        MessageSchema schema, SbeLayouts layouts, DirectBuffer body, int templateId, int version, int blockLength)
    {
        /** Of the template. */
        public String name()
        {
            return null == template() ? "template " + templateId : template().name();
        }

        /**
         * Write the fields as one object.
         *
         * @return false if they do not show all bytes of the body.
         * @throws CommandException if they do not fit the body, or the sink would exceed a number of characters.
         */
        public boolean read(final ValueSink out, final int maxLength)
        {
            if (null == template())
            {
                throw new CommandException(ErrorCode.CONFIGURATION_INVALID, "the message of version " + version +
                    " has the template " + templateId + ", which the schema of version " + schema.version() + " lacks");
            }
            return new SbeReader(schema, layouts, body, version, out, maxLength).read(template().fields(), blockLength);
        }

        private Message template()
        {
            return schema.getMessage(templateId);
        }
    }
}
