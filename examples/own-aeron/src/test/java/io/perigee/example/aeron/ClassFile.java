package io.perigee.example.aeron;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The declarations and references of a class file. Classes have their internal names, with slashes. */
final class ClassFile extends ClassVisitor
{
    /** The tags of the constant pool for fields, methods and interface methods are 9 to 11. */
    private static final int FIRST_REFERENCE_TAG = 9;
    private static final int LAST_REFERENCE_TAG = 11;

    /** The access flags of each field and method, by {@code NAME:DESCRIPTOR}. */
    final Map<String, Integer> members = new HashMap<>();
    /** The values that a compiler copies into other classes, by the name of their field. */
    final Map<String, Object> constants = new HashMap<>();

    private final byte[] bytes;
    private final ClassReader reader;

    record Reference(String owner, String member)
    {
    }

    ClassFile(final byte[] bytes)
    {
        super(Opcodes.ASM9);
        this.bytes = bytes;
        reader = new ClassReader(bytes);
        reader.accept(this, ClassReader.SKIP_CODE);
    }

    String name()
    {
        return reader.getClassName();
    }

    int access()
    {
        return reader.getAccess();
    }

    Stream<String> supertypes()
    {
        return Stream.concat(Stream.of(reader.getSuperName()), Stream.of(reader.getInterfaces()))
            .filter(Objects::nonNull);
    }

    /** The matching names anywhere in the file, also in descriptors, such as the interface of a lambda. */
    List<String> names(final Pattern pattern)
    {
        return pattern.matcher(new String(bytes, 0, reader.header, StandardCharsets.ISO_8859_1)).results()
            .map(MatchResult::group).distinct().toList();
    }

    /** The fields and methods that instructions and method references use. */
    List<Reference> references()
    {
        final List<Reference> references = new ArrayList<>();
        final char[] text = new char[reader.getMaxStringLength()];
        for (int i = 1; i < reader.getItemCount(); i++)
        {
            final int offset = reader.getItem(i);
            if (offset > 0 && FIRST_REFERENCE_TAG <= bytes[offset - 1] && bytes[offset - 1] <= LAST_REFERENCE_TAG)
            {
                final int member = reader.getItem(reader.readUnsignedShort(offset + Short.BYTES));
                references.add(new Reference(reader.readClass(offset, text),
                    reader.readUTF8(member, text) + ":" + reader.readUTF8(member + Short.BYTES, text)));
            }
        }
        return references;
    }

    @Override
    public FieldVisitor visitField(
        final int access, final String name, final String descriptor, final String signature, final Object value)
    {
        members.put(name + ":" + descriptor, access);
        if (null != value)
        {
            constants.put(name, value);
        }
        return null;
    }

    @Override
    public MethodVisitor visitMethod(
        final int access, final String name, final String descriptor, final String signature, final String[] thrown)
    {
        members.put(name + ":" + descriptor, access);
        return null;
    }
}
