package io.epona.system.scaling;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads its own copy of the broker's classes, in which each method and each jump backwards calls the
 * {@link WorkCounter}. Loops within the JDK count only if they call the broker's code, as a stream does.
 */
final class CountingClassLoader extends ClassLoader {
    private static final List<String> PREFIXES = List.of("io.epona.broker.", "io.epona.system.scaling.CountedBroker");
    private static final String DUTY_CYCLE = "io/epona/broker/core/DutyCycle.run";

    CountingClassLoader() {
        super(CountingClassLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolves) throws ClassNotFoundException {
        if (PREFIXES.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolves);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = instrument(new ClassReader(in));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(ClassReader reader) {
        ClassWriter writer = new ClassWriter(reader, 0);
        ClassVisitor counting = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                boolean isDutyCycle = DUTY_CYCLE.equals(reader.getClassName() + "." + name);
                return new CountingMethod(super.visitMethod(access, name, type, signature, thrown), isDutyCycle);
            }
        };
        reader.accept(counting, 0);
        return writer.toByteArray();
    }

    private static final class CountingMethod extends MethodVisitor {
        private final Set<Label> passed = new HashSet<>();
        private final boolean isDutyCycle;

        CountingMethod(MethodVisitor target, boolean isDutyCycle) {
            super(Opcodes.ASM9, target);
            this.isDutyCycle = isDutyCycle;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            call(isDutyCycle ? "countCycle" : "count");
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
            super.visitLabel(label);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (passed.contains(target)) {
                call("count");
            }
            super.visitJumpInsn(opcode, target);
        }

        private void call(String method) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(WorkCounter.class), method, "()V", false);
        }
    }
}
