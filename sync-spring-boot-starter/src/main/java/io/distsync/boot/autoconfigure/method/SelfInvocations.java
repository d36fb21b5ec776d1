package io.distsync.boot.autoconfigure.method;

import io.distsync.internal.log.LogEvent;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** Reports the calls of a class to its own annotated methods. They bypass the proxy, so only the class file shows them. */
final class SelfInvocations extends ClassVisitor {

    /*
     * Idea. If a method obtains no other object of its class, the receiver of such a call is `this`. A caller that has the
     * annotation itself is left out, because it usually holds the same lock, term or shard.
     */

    private static final Logger log = LoggerFactory.getLogger(SelfInvocations.class);

    private final Type type;
    private final Set<String> signatures = new HashSet<>();
    private final Set<String> names = new HashSet<>();
    private final Set<String> calls = new TreeSet<>();

    private SelfInvocations(Class<?> beanType, Set<Method> annotated) {
        super(SpringAsmInfo.ASM_VERSION);
        type = Type.getType(beanType);
        for (Method method : annotated) {
            signatures.add(method.getName() + Type.getMethodDescriptor(method));
            names.add(method.getName());
        }
    }

    static void report(Class<?> beanType, Class<?> annotation, Set<Method> annotated) {
        SelfInvocations found = new SelfInvocations(beanType, annotated);
        try (InputStream file = beanType.getResourceAsStream("/" + found.type.getInternalName() + ".class")) {
            new ClassReader(file).accept(found, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        } catch (IOException | RuntimeException e) {
            log.debug("Failed to read the class file of {}", beanType, e);
        }
        if (!found.calls.isEmpty()) {
            LogEvent.SELF_INVOCATION
                    .on(log)
                    .log(
                            "@{} has no effect on these calls in {}, because they bypass the proxy: {}. Annotate the caller, or"
                                    + " move the annotated method to another bean",
                            annotation.getSimpleName(),
                            beanType.getName(),
                            found.calls);
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        boolean annotated = signatures.contains(name + descriptor)
                || names.stream().anyMatch(each -> name.startsWith("lambda$" + each + "$"));
        return annotated
                        || (access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_STATIC)) != 0
                        || descriptor.contains(type.getDescriptor())
                ? null
                : new Caller(name);
    }

    private final class Caller extends MethodVisitor {

        private final String caller;
        private final Set<String> callees = new HashSet<>();
        private boolean hasOtherReceiver;

        Caller(String caller) {
            super(SpringAsmInfo.ASM_VERSION);
            this.caller = caller;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            hasOtherReceiver |= descriptor.endsWith(type.getDescriptor());
            addCall(owner, name, descriptor);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle method && descriptor.startsWith("(" + type.getDescriptor())) {
                    addCall(method.getOwner(), method.getName(), method.getDesc());
                }
            }
        }

        private void addCall(String owner, String name, String descriptor) {
            if (owner.equals(type.getInternalName()) && signatures.contains(name + descriptor)) {
                callees.add(name);
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            hasOtherReceiver |= descriptor.endsWith(type.getDescriptor());
        }

        @Override
        public void visitTypeInsn(int opcode, String operand) {
            hasOtherReceiver |= operand.equals(type.getInternalName());
        }

        @Override
        public void visitEnd() {
            if (!hasOtherReceiver) {
                callees.forEach(callee -> calls.add(caller + "() calls " + callee + "()"));
            }
        }
    }
}
