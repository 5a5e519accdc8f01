package io.perigee.broker.counts;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/**
 * Loads Perigee's classes a second time, with a call of {@link CallCounts} before each bulk copy and each signal to
 * another thread. These have no seam, and the hot path is to get none. The JDK and libraries are not changed, so their
 * versions do not matter.
 */
final class CountingClassLoader extends ClassLoader
{
    /** Methods whose last argument is the length or a byte array, as owner, name and descriptor. */
    private static final Pattern COPY = Pattern.compile(
        "(org/agrona/.*Buffer\\.(put|get)Bytes|java/lang/System\\.arraycopy|java/util/Arrays\\.copyOf" +
        "|.*/Words\\.copy)\\(.*(I|\\[B)\\).*" +
        "|java/nio/.*ByteBuffer\\.(put|get)\\(I?(\\[B|\\[BII|Ljava/nio/ByteBuffer;II)\\).*");
    private static final Pattern SIGNAL =
        Pattern.compile(".*(/Waiter\\.wake(Within)?|/LockSupport\\.unpark)\\(.*");
    /** The simulated disk is counted by its writes. Copies of the simulated network stand for those of Aeron. */
    private static final String UNCOUNTED = "io.perigee.journal.storage.Simulated";
    private static final String RECEIVER = Type.getInternalName(CallCounts.class);

    CountingClassLoader()
    {
        super(CountingClassLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean isResolved) throws ClassNotFoundException
    {
        if (!name.startsWith("io.perigee."))
        {
            return super.loadClass(name, isResolved);
        }
        final Class<?> loaded = findLoadedClass(name);
        return null == loaded ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(final String name) throws ClassNotFoundException
    {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class"))
        {
            final ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            final String caller = name.replaceAll(".*\\.|\\$.*", "");
            new ClassReader(in).accept(name.startsWith(UNCOUNTED) ? writer : new ClassVisitor(Opcodes.ASM9, writer)
            {
                @Override
                public MethodVisitor visitMethod(
                    final int access, final String method, final String type, final String generic, final String[] ex)
                {
                    return new CallSites(super.visitMethod(access, method, type, generic, ex), caller);
                }
            }, 0);
            final byte[] bytes = writer.toByteArray();
            return defineClass(name, bytes, 0, bytes.length);
        }
        catch (final IOException ex)
        {
            throw new ClassNotFoundException(name, ex);
        }
    }

    private static final class CallSites extends MethodVisitor
    {
        private final String caller;

        private CallSites(final MethodVisitor next, final String caller)
        {
            super(Opcodes.ASM9, next);
            this.caller = caller;
        }

        @Override
        public void visitMethodInsn(
            final int opcode, final String owner, final String name, final String type, final boolean isInterface)
        {
            final String callee = owner + '.' + name + type;
            if (COPY.matcher(callee).matches())
            {
                super.visitInsn(Opcodes.DUP);
                if (type.contains("[B)"))
                {
                    super.visitInsn(Opcodes.ARRAYLENGTH);
                }
                report("onCopy", "(ILjava/lang/String;)V");
            }
            else if (!"Waiter".equals(caller) && SIGNAL.matcher(callee).matches())
            {
                report("onSignal", "(Ljava/lang/String;)V");
            }
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }

        private void report(final String method, final String type)
        {
            super.visitLdcInsn(caller);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, RECEIVER, method, type, false);
        }
    }
}
