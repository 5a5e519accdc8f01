package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.xml.sax.InputSource;
import uk.co.real_logic.sbe.ir.Ir;
import uk.co.real_logic.sbe.ir.Token;
import uk.co.real_logic.sbe.json.JsonTokenListener;
import uk.co.real_logic.sbe.otf.OtfHeaderDecoder;
import uk.co.real_logic.sbe.otf.OtfMessageDecoder;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Decodes bodies that start with the SBE message header of a known schema. Safe for arbitrary bodies, and thread-safe.
 */
final class SbeSchemas
{
    private final List<Ir> schemas;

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
        for (final Ir schema : schemas)
        {
            final OtfHeaderDecoder header = new OtfHeaderDecoder(schema.headerStructure());
            final List<Token> tokens = template(schema, header, buffer);
            if (null != tokens)
            {
                final String name = tokens.get(0).name();
                try
                {
                    return Map.of("template", name, "fields", fields(tokens, header, buffer, maxLength));
                }
                catch (final CommandException ex)
                {
                    return Map.of("template", name, "error", ex.getMessage());
                }
                catch (final RuntimeException ignore)
                {
                    return Map.of("template", name, "error", "the body does not match the template of its header");
                }
            }
        }

        return null;
    }

    private static List<Token> template(final Ir schema, final OtfHeaderDecoder header, final DirectBuffer body)
    {
        try
        {
            return body.capacity() >= header.encodedLength() && schema.id() == header.getSchemaId(body, 0) ?
                schema.getMessage(header.getTemplateId(body, 0)) : null;
        }
        catch (final IllegalStateException ignore)
        {
            // A field of 32 bits is no valid id.
            return null;
        }
    }

    private static String fields(
        final List<Token> tokens, final OtfHeaderDecoder header, final DirectBuffer body, final int maxLength)
    {
        final StringBuilder text = new StringBuilder();
        final int end = OtfMessageDecoder.decode(body, header.encodedLength(), header.getSchemaVersion(body, 0),
            header.getBlockLength(body, 0), tokens, new BoundedListener(text, maxLength));
        body.checkLimit(end);

        return text.toString();
    }

    private static Ir read(final Path file)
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

            return new IrGenerator().generate(XmlSchemaParser.parse(new InputSource(file.toUri().toString()), options));
        }
        catch (final Exception ex)
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, file + " is no valid SBE schema" +
                (ex instanceof NullPointerException ? "" : ": " + Failures.firstLine(String.valueOf(ex.getMessage()))),
                "Name the XML file from which the codecs of your messages are generated.", ex);
        }
    }

    /** The listener of SBE allocates whatever the lengths and counts in a body ask for. */
    private static final class BoundedListener extends JsonTokenListener
    {
        private final StringBuilder text;
        private final int maxLength;

        private BoundedListener(final StringBuilder text, final int maxLength)
        {
            super(text);
            this.text = text;
            this.maxLength = maxLength;
        }

        @Override
        public void onBeginGroup(final Token token, final int groupIndex, final int numInGroup)
        {
            checkRoom(0);
            super.onBeginGroup(token, groupIndex, numInGroup);
        }

        @Override
        public void onVarData(
            final Token field, final DirectBuffer buffer, final int index, final int length, final Token type)
        {
            buffer.boundsCheck(index, length);
            checkRoom(length);
            super.onVarData(field, buffer, index, length, type);
        }

        private void checkRoom(final int length)
        {
            if ((long)text.length() + length > maxLength)
            {
                throw new CommandException(
                    ErrorCode.LIMIT_REACHED, "the decoded message is longer than " + maxLength + " characters");
            }
        }
    }
}
