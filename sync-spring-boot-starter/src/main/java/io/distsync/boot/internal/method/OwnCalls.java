package io.distsync.boot.internal.method;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** Collects the calls of one method whose receiver is the bean itself. It tracks which slots of the operand stack hold the bean. */
final class OwnCalls extends MethodVisitor {

    /** The change of the stack's size for each instruction without a descriptor, by opcode. The letter E stands for 0. */
    private static final String STACK_CHANGES =
            "EFFFFFFFFGGFFFGGFFEEEFGFGFEEEEEEEEEEEEEEEEEEEEDEDEDDDDDCDCDEEEEEEEEEEEEEEEEEEEEBABABBBBDCFFFGGGEDCDC"
                    + "DCDCDCDCDCDCDCDCEEEEDDDDDDDCDCDCEFEFDDEEFFDEDEEEBDDBBDDDDDDCCCCCCCCEFEDDDCDCDEEEEEEEEEEFEEEDEEDDEEDD";

    /** @param isExact whether the call names its implementation, as {@code super.method()} does */
    record Call(String owner, String signature, boolean isExact) {}

    private final List<Call> calls;
    private final boolean isOfInnerClass;
    private final BitSet beanSlots = new BitSet();
    private final Map<Label, BitSet> slotsAtJumps = new HashMap<>();
    private int depth;

    OwnCalls(List<Call> calls, boolean isOfInnerClass) {
        super(SpringAsmInfo.ASM_VERSION);
        this.calls = calls;
        this.isOfInnerClass = isOfInnerClass;
    }

    /** Removes slots from the stack, and adds slots that hold other values than the bean. */
    private void replace(int removed, int added) {
        depth = Math.max(0, depth - removed);
        beanSlots.clear(depth, Integer.MAX_VALUE);
        depth += added;
    }

    private void execute(int opcode) {
        int change = STACK_CHANGES.charAt(opcode) - 'E';
        replace(Math.max(0, -change), Math.max(0, change));
    }

    private boolean isBean(int slotsFromTop) {
        return depth >= slotsFromTop && beanSlots.get(depth - slotsFromTop);
    }

    @Override
    public void visitFrame(int type, int locals, Object[] local, int stackSize, Object[] stack) {
        int slots = stackSize;
        for (int i = 0; i < stackSize; i++) {
            slots += Opcodes.LONG.equals(stack[i]) || Opcodes.DOUBLE.equals(stack[i]) ? 1 : 0;
        }
        replace(Math.max(0, depth - slots), Math.max(0, slots - depth));
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        execute(opcode);
        if (opcode == Opcodes.ALOAD && variable == 0 && !isOfInnerClass) {
            beanSlots.set(depth - 1);
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int size = Type.getType(descriptor).getSize();
        boolean reads = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
        replace((opcode >= Opcodes.GETFIELD ? 1 : 0) + (reads ? 0 : size), reads ? size : 0);
        if (opcode == Opcodes.GETFIELD && isOfInnerClass && name.equals("this$0")) {
            beanSlots.set(depth - 1);
        }
    }

    /** The bean is the first argument of the constructor of an inner class. */
    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int sizes = Type.getArgumentsAndReturnSizes(descriptor);
        int arguments = (sizes >> 2) - 1;
        if (opcode != Opcodes.INVOKESTATIC && (isBean(arguments + 1) || (name.equals("<init>") && isBean(arguments)))) {
            calls.add(new Call(owner, name + descriptor, opcode == Opcodes.INVOKESPECIAL));
        }
        replace(opcode == Opcodes.INVOKESTATIC ? arguments : arguments + 1, sizes & 3);
    }

    /** A lambda or a method reference counts as a call by the method that creates it. */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
        int sizes = Type.getArgumentsAndReturnSizes(descriptor);
        int arguments = (sizes >> 2) - 1;
        for (Object constant : constants) {
            if (constant instanceof Handle target && target.getTag() != Opcodes.H_INVOKESTATIC && isBean(arguments)) {
                calls.add(new Call(
                        target.getOwner(),
                        target.getName() + target.getDesc(),
                        target.getTag() == Opcodes.H_INVOKESPECIAL));
            }
        }
        replace(arguments, sizes & 3);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.DUP_X1) {
            replace(2, 3);
        } else {
            execute(opcode);
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        execute(opcode);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        execute(opcode);
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        execute(opcode);
        slotsAtJumps.put(label, (BitSet) beanSlots.clone());
    }

    /** A slot holds the bean only if it does so on each way to the label. */
    @Override
    public void visitLabel(Label label) {
        beanSlots.and(slotsAtJumps.getOrDefault(label, beanSlots));
    }

    @Override
    public void visitLdcInsn(Object value) {
        replace(0, value instanceof Long || value instanceof Double ? 2 : 1);
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        replace(dimensions, 1);
    }
}
