package io.perigee.server.command.sbe;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ValueSink;
import org.agrona.DirectBuffer;
import uk.co.real_logic.sbe.PrimitiveType;
import uk.co.real_logic.sbe.PrimitiveValue;
import uk.co.real_logic.sbe.otf.Types;
import uk.co.real_logic.sbe.xml.CompositeType;
import uk.co.real_logic.sbe.xml.EncodedDataType;
import uk.co.real_logic.sbe.xml.EnumType;
import uk.co.real_logic.sbe.xml.Field;
import uk.co.real_logic.sbe.xml.MessageSchema;
import uk.co.real_logic.sbe.xml.Presence;
import uk.co.real_logic.sbe.xml.SetType;
import uk.co.real_logic.sbe.xml.Type;

import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Writes one SBE message to a sink, with the values of the generated decoders. A value that the message does not have
 * is null. The tool's own on-the-fly decoder reads past the end of a block, and its tokens lack the versions of the
 * members of a composite.
 */
final class SbeReader
{
    private final MessageSchema schema;
    private final SbeLayouts layouts;
    private final DirectBuffer body;
    private final int version;
    private final int maxLength;
    private final ValueSink out;
    /** The start of the next block, group or variable-length data. */
    private int position;
    private boolean hasReplacedBytes;

    /** @param version of the message. */
    SbeReader(
        final MessageSchema schema,
        final SbeLayouts layouts,
        final DirectBuffer body,
        final int version,
        final ValueSink out,
        final int maxLength)
    {
        this.schema = schema;
        this.layouts = layouts;
        this.body = body;
        this.version = version;
        this.out = out;
        this.maxLength = maxLength;
    }

    /**
     * @return false if bytes follow the message, or a text has bytes that its encoding lacks.
     * @throws CommandException if the fields do not fit the body, or the result would be too long.
     */
    boolean read(final List<Field> fields, final int blockLength)
    {
        position = schema.messageHeader().encodedLength();
        entry("its block", fields, blockLength);
        checkRoom(0);

        return position == body.capacity() && !hasReplacedBytes;
    }

    /** The names of the values of a field, down to its groups and arrays, such as {@code price.mantissa}. */
    static Stream<String> names(final Field field)
    {
        return field.isVariableLength() ? Stream.of(field.name()) : names(field.name(), field.type());
    }

    private static Stream<String> names(final String name, final Type type)
    {
        return switch (type)
        {
            case final CompositeType composite ->
                composite.getTypeList().stream().flatMap((member) -> names(name + "." + member.name(), member));
            case final SetType set -> set.choices().stream().map((choice) -> name + "." + choice.name());
            case null, default -> Stream.of(name);
        };
    }

    /** The message itself, or an entry of a group. */
    private void entry(final String name, final List<Field> fields, final long blockLength)
    {
        checkRoom(0);
        final Block block = new Block(take(name, blockLength), (int)blockLength);
        out.beginObject();
        for (final Field field : fields)
        {
            out.name(field.name());
            if (Presence.CONSTANT == field.presence() && null != field.valueRef())
            {
                reference(field);
            }
            else if (field.sinceVersion() > version && Presence.CONSTANT != field.presence())
            {
                out.value(null);
            }
            else if (null == field.type())
            {
                group(field);
            }
            else if (field.isVariableLength())
            {
                data(field);
            }
            else
            {
                block.value(field.name(), field.type(), field.computedOffset(), Presence.OPTIONAL == field.presence());
            }
        }
        out.endObject();
    }

    private void group(final Field field)
    {
        final CompositeType header = field.dimensionType();
        final int start = take("the header of the group " + field.name(), header.encodedLength());
        final long count = member(header, "numInGroup", start);
        final long blockLength = member(header, "blockLength", start);
        out.beginArray();
        for (long i = 0; Long.compareUnsigned(i, count) < 0; i++)
        {
            entry("entry " + (i + 1) + " of the group " + field.name(), field.groupFields(), blockLength);
        }
        out.endArray();
    }

    private void data(final Field field)
    {
        final CompositeType type = (CompositeType)field.type();
        final EncodedDataType data = (EncodedDataType)type.getType("varData");
        final long length = member(type, "length", take("the length of " + field.name(), layouts.offset(type, data)));
        final int start = take("the data " + field.name(), length);
        // No encoding takes more than four bytes for a character.
        checkRoom((int)length / Integer.BYTES);
        final byte[] bytes = bytes(start, (int)length);
        out.value(null == data.characterEncoding() ? HexFormat.of().formatHex(bytes) : checked(text(data, bytes)));
    }

    /** A constant that names a value of an enum. */
    private void reference(final Field field)
    {
        final String[] names = field.valueRef().split("\\.", 2);
        if (field.type() instanceof final EncodedDataType type)
        {
            constant(type, ((EnumType)schema.getType(names[0])).getValidValue(names[1]).primitiveValue());
        }
        else
        {
            out.value(names[1]);
        }
    }

    private void constant(final EncodedDataType type, final PrimitiveValue value)
    {
        if (PrimitiveType.CHAR == type.primitiveType())
        {
            out.value(untilNul(text(type, value.byteArrayValue(PrimitiveType.CHAR))));
        }
        else
        {
            number(type.primitiveType(), value);
        }
    }

    private void number(final PrimitiveType type, final PrimitiveValue value)
    {
        if (PrimitiveValue.Representation.LONG == value.representation())
        {
            out.raw(PrimitiveType.UINT64 == type ? Long.toUnsignedString(value.longValue()) : value.toString());
        }
        else if (Double.isFinite(value.doubleValue()))
        {
            out.raw(PrimitiveType.FLOAT == type ? Float.toString((float)value.doubleValue()) : value.toString());
        }
        else
        {
            out.value(value.toString());
        }
    }

    /** Move past the next part of the body, and return its start. */
    private int take(final String name, final long length)
    {
        if (length < 0 || length > body.capacity() - position)
        {
            throw mismatch("the body has " + (body.capacity() - position) + " bytes left for " + name +
                ", which needs " + Long.toUnsignedString(length));
        }
        position += (int)length;
        return position - (int)length;
    }

    private void checkRoom(final int length)
    {
        if ((long)out.length() + length > maxLength)
        {
            throw new CommandException(
                ErrorCode.LIMIT_REACHED, "the decoded message is longer than " + maxLength + " characters");
        }
    }

    private CommandException mismatch(final String cause)
    {
        return new CommandException(ErrorCode.CONFIGURATION_INVALID,
            "the message of version " + version + " does not match the schema of version " + schema.version() + ": " +
            cause);
    }

    private long member(final CompositeType composite, final String name, final int start)
    {
        final EncodedDataType type = (EncodedDataType)composite.getType(name);
        return primitive(type.primitiveType(), start + layouts.offset(composite, type)).longValue();
    }

    private PrimitiveValue primitive(final PrimitiveType type, final int index)
    {
        return switch (type)
        {
            case FLOAT -> new PrimitiveValue(body.getFloat(index, schema.byteOrder()), type.size());
            case DOUBLE -> new PrimitiveValue(body.getDouble(index, schema.byteOrder()), type.size());
            default -> new PrimitiveValue(Types.getLong(body, index, layouts.encoding(type)), type.size());
        };
    }

    private byte[] bytes(final int index, final int length)
    {
        final byte[] bytes = new byte[length];
        body.getBytes(index, bytes);
        return bytes;
    }

    private static boolean isNull(final PrimitiveValue value, final PrimitiveType type, final PrimitiveValue declared)
    {
        return value.equals(Objects.requireNonNullElse(declared, type.nullValue()));
    }

    private static String text(final EncodedDataType type, final byte[] bytes)
    {
        try
        {
            return new String(bytes, Charset.forName(Objects.requireNonNullElse(type.characterEncoding(), "US-ASCII")));
        }
        catch (final IllegalArgumentException ignore)
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                "the schema names the character encoding '" + type.characterEncoding() + "', which Java lacks");
        }
    }

    private String checked(final String text)
    {
        hasReplacedBytes |= text.indexOf('\uFFFD') >= 0;
        return text;
    }

    private static String untilNul(final String text)
    {
        return text.indexOf(0) < 0 ? text : text.substring(0, text.indexOf(0));
    }

    /** The fields of a fixed length in a message or an entry. */
    private final class Block
    {
        private final int start;
        private final int length;

        private Block(final int start, final int length)
        {
            this.start = start;
            this.length = length;
        }

        private void value(final String name, final Type type, final int offset, final boolean isOptional)
        {
            checkRoom(0);
            if (type instanceof final EncodedDataType simple && Presence.CONSTANT == type.presence())
            {
                constant(simple, simple.constVal());
            }
            else if (type.sinceVersion() > version)
            {
                out.value(null);
            }
            else if (type instanceof final CompositeType composite)
            {
                out.beginObject();
                for (final SbeLayouts.Member member : layouts.members(composite))
                {
                    out.name(member.type().name());
                    value(name, member.type(), offset + member.offset(),
                        isOptional || Presence.OPTIONAL == member.type().presence());
                }
                out.endObject();
            }
            else if ((long)offset + type.encodedLength() > length)
            {
                throw mismatch("the field " + name + " ends past its block of " + length + " bytes");
            }
            else if (type instanceof final EnumType values)
            {
                out.value(name(values, primitive(values.encodingType(), start + offset)));
            }
            else if (type instanceof final SetType set)
            {
                final long bits = primitive(set.encodingType(), start + offset).longValue();
                out.beginObject();
                set.choices().forEach((choice) ->
                    out.field(choice.name(), 0 != (bits >>> choice.primitiveValue().longValue() & 1)));
                out.endObject();
            }
            else
            {
                simple((EncodedDataType)type, start + offset, isOptional);
            }
        }

        private void simple(final EncodedDataType type, final int index, final boolean isOptional)
        {
            final PrimitiveType primitive = type.primitiveType();
            if (PrimitiveType.CHAR == primitive || 1 == primitive.size() && null != type.characterEncoding())
            {
                final boolean isNull =
                    isOptional && type.length() > 0 && isNull(primitive(primitive, index), primitive, type.nullValue());
                out.value(isNull ? null : checked(untilNul(text(type, bytes(index, type.length())))));
            }
            else if (1 == type.length())
            {
                element(type, index, isOptional);
            }
            else
            {
                out.beginArray();
                for (int i = 0; i < type.length(); i++)
                {
                    checkRoom(0);
                    element(type, index + i * primitive.size(), isOptional);
                }
                out.endArray();
            }
        }

        private void element(final EncodedDataType type, final int index, final boolean isOptional)
        {
            final PrimitiveValue value = primitive(type.primitiveType(), index);
            if (isOptional && isNull(value, type.primitiveType(), type.nullValue()))
            {
                out.value(null);
            }
            else
            {
                number(type.primitiveType(), value);
            }
        }

        private String name(final EnumType type, final PrimitiveValue code)
        {
            final EnumType.ValidValue known = type.getValidValue(code);
            if (null != known)
            {
                return known.name();
            }
            if (isNull(code, type.encodingType(), type.nullValue()))
            {
                return null;
            }
            final boolean isLetter = PrimitiveType.CHAR == type.encodingType() && code.longValue() > ' ';
            return "unknown code " + code + (isLetter ? " (" + (char)code.longValue() + ")" : "");
        }
    }
}
