package io.distsync.boot.internal.method;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A thread-local stack that tracks nested calls, innermost first. */
public final class ThreadStack<T> {

    @SuppressWarnings("ThreadLocalUsage") // Not static, because each context has its own locks and elections.
    private final ThreadLocal<@Nullable Deque<T>> stacks = new ThreadLocal<>();

    /** Returns a copy of the stack of the current thread, innermost value first. */
    public List<T> mine() {
        Deque<T> stack = stacks.get();
        return stack == null ? List.of() : List.copyOf(stack);
    }

    /** Adds a non-null value as the innermost value of the current thread. */
    public void push(T value) {
        Deque<T> stack = stacks.get();
        if (stack == null) {
            stack = new ArrayDeque<>();
            stacks.set(stack);
        }
        stack.push(value);
    }

    /** Removes the innermost value of the current thread. Does nothing if its stack is empty. */
    public void pop() {
        Deque<T> stack = stacks.get();
        if (stack != null) {
            stack.pop();
            if (stack.isEmpty()) {
                stacks.remove();
            }
        }
    }
}
