package io.perigee.api;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls and the string literals in the bytecode of a method. Classes have their internal names, with slashes.
 */
final class MethodCode extends MethodVisitor
{
    private final Call self;
    private final Set<Call> calls = new HashSet<>();
    private final Set<String> readFields = new HashSet<>();
    private final List<Literal> literals = new ArrayList<>();
    private final List<Label> labels = new ArrayList<>();
    private final Deque<String> constructed = new ArrayDeque<>();
    /** The value that the last instruction has pushed: its type, or the slot of its variable. */
    private String topType = "";
    private int topSlot = -1;

    record Call(String owner, String name, String descriptor)
    {
    }

    /**
     * A string literal and its place.
     *
     * @param receiver    descriptor or signature of the value before it: that of {@code a} in {@code a.b("text")}.
     * @param constructed class whose constructor it is an argument of, or the field that gets this object, as
     *                    {@code CLASS.NAME}; empty if there is none.
     * @param slot        of the variable that is the receiver, otherwise -1.
     * @param labelCount  labels before it, which locate it in the scopes of variables.
     */
    record Literal(String text, String receiver, String constructed, int slot, int labelCount)
    {
    }

    private MethodCode(final Call self)
    {
        super(Opcodes.ASM9);
        this.self = self;
    }

    static List<MethodCode> read(final byte[] classFile)
    {
        final List<MethodCode> methods = new ArrayList<>();
        final ClassReader reader = new ClassReader(classFile);
        reader.accept(new ClassVisitor(Opcodes.ASM9)
        {
            @Override
            public MethodVisitor visitMethod(
                final int access, final String name, final String type, final String signature, final String[] thrown)
            {
                methods.add(new MethodCode(new Call(reader.getClassName(), name, type)));
                return methods.get(methods.size() - 1);
            }
        }, ClassReader.SKIP_FRAMES);
        return methods;
    }

    Call self()
    {
        return self;
    }

    /** Also lambdas, method references, and the initializers of the static fields that it reads. */
    Set<Call> calls()
    {
        return calls;
    }

    List<Literal> literals()
    {
        return literals;
    }

    boolean reads(final String field)
    {
        return readFields.contains(field);
    }

    boolean calls(final String owner, final String... names)
    {
        return calls.stream().anyMatch((call) -> owner.equals(call.owner) && List.of(names).contains(call.name));
    }

    @Override
    public void visitLdcInsn(final Object value)
    {
        if (value instanceof String text)
        {
            literals.add(
                new Literal(text, topType, constructed.isEmpty() ? "" : constructed.peek(), topSlot, labels.size()));
        }
        pushed("", -1);
    }

    @Override
    public void visitMethodInsn(
        final int opcode, final String owner, final String name, final String descriptor, final boolean isInterface)
    {
        calls.add(new Call(owner, name, descriptor));
        final boolean isCreated = "<init>".equals(name) && owner.equals(constructed.peek());
        pushed(isCreated ? "L" + constructed.pop() + ";" : Type.getReturnType(descriptor).getDescriptor(), -1);
    }

    @Override
    public void visitInvokeDynamicInsn(
        final String name, final String descriptor, final Handle bootstrap, final Object... arguments)
    {
        for (final Object argument : arguments)
        {
            if (argument instanceof Handle target)
            {
                calls.add(new Call(target.getOwner(), target.getName(), target.getDesc()));
            }
        }
        pushed("", -1);
    }

    @Override
    public void visitFieldInsn(final int opcode, final String owner, final String name, final String descriptor)
    {
        if (Opcodes.GETSTATIC == opcode)
        {
            calls.add(new Call(owner, "<clinit>", "()V"));
        }
        else if (Opcodes.GETFIELD == opcode)
        {
            readFields.add(owner + "." + name);
        }
        else if (Opcodes.PUTFIELD == opcode)
        {
            literals.replaceAll((found) -> descriptor.equals("L" + found.constructed + ";") ?
                new Literal(found.text, found.receiver, owner + "." + name, found.slot, found.labelCount) : found);
        }
        pushed(Opcodes.GETFIELD == opcode ? descriptor : "", -1);
    }

    @Override
    public void visitTypeInsn(final int opcode, final String type)
    {
        if (Opcodes.NEW == opcode)
        {
            constructed.push(type);
        }
        pushed("", -1);
    }

    @Override
    public void visitVarInsn(final int opcode, final int slot)
    {
        pushed("", Opcodes.ALOAD == opcode ? slot : -1);
    }

    @Override
    public void visitInsn(final int opcode)
    {
        pushed("", -1);
    }

    @Override
    public void visitLabel(final Label label)
    {
        labels.add(label);
    }

    @Override
    public void visitLocalVariable(
        final String name, final String type, final String signature, final Label start, final Label end, final int at)
    {
        literals.replaceAll((found) ->
            at == found.slot && labels.indexOf(start) < found.labelCount && found.labelCount <= labels.indexOf(end) ?
            new Literal(found.text, null == signature ? type : signature, found.constructed, -1, 0) : found);
    }

    private void pushed(final String type, final int slot)
    {
        topType = type;
        topSlot = slot;
    }
}
