package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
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

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Decodes bodies that start with the SBE message header of a known schema. Safe for arbitrary bodies, and thread-safe.
 */
final class SbeSchemas
{
    /** Among the files of one schema: the oldest that is as new as the message, or else the newest. */
    private static final Comparator<Match> BEST_FIRST = Comparator.comparing((Match match) -> null == match.template())
        .thenComparing((match) -> match.schema.version() < match.version)
        .thenComparing((match) -> Math.abs(match.schema.version() - match.version));

    private final List<Schema> schemas;

    SbeSchemas(final List<Path> files)
    {
        schemas = files.stream().map(SbeSchemas::read).toList();
    }

    /**
     * Decode a body.
     *
     * @param maxLength of the result, in characters.
     * @return the name of its template with its fields as JSON or an error; null if no schema has its header.
     */
    Map<String, String> decode(final byte[] body, final int maxLength)
    {
        final DirectBuffer buffer = new UnsafeBuffer(body);
        return schemas.stream().map((schema) -> schema.match(buffer)).filter(Objects::nonNull).min(BEST_FIRST)
            .map((match) -> match.decode(buffer, maxLength)).orElse(null);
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

            return new Schema(schema, new OtfHeaderDecoder(new IrGenerator().generate(schema).headerStructure()));
        }
        catch (final Exception ex)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, file + " is no valid SBE schema" +
                (ex instanceof NullPointerException ? "" : ": " + Failures.firstLine(String.valueOf(ex.getMessage()))),
                "Name the XML file from which the codecs of your messages are generated.", ex);
        }
    }

    private record Schema(MessageSchema schema, OtfHeaderDecoder header)
    {
        /** Null if the body does not start with a header of this schema. */
        Match match(final DirectBuffer body)
        {
            try
            {
                return body.capacity() < header.encodedLength() || schema.id() != header.getSchemaId(body, 0) ? null :
                    new Match(schema, header.getTemplateId(body, 0), header.getSchemaVersion(body, 0),
                    header.getBlockLength(body, 0));
            }
            catch (final IllegalStateException ignore)
            {
                // A field of 32 bits is too large for a header.
                return null;
            }
        }
    }

    private record Match(MessageSchema schema, int templateId, int version, int blockLength)
    {
        Message template()
        {
            return schema.getMessage(templateId);
        }

        Map<String, String> decode(final DirectBuffer body, final int maxLength)
        {
            final Message template = template();
            if (null == template)
            {
                return Map.of("template", "template " + templateId, "error", "the message of version " + version +
                    " has the template " + templateId + ", which the schema of version " + schema.version() + " lacks");
            }
            try
            {
                return Map.of("template", template.name(),
                    "fields", new SbeReader(schema, body, version, maxLength).read(template.fields(), blockLength));
            }
            catch (final CommandException ex)
            {
                return Map.of("template", template.name(), "error", ex.getMessage());
            }
        }
    }
}
