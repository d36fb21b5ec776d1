package io.distsync.internal.concurrent;

import java.util.Arrays;
import java.util.regex.Pattern;

/** Recognises the threads that must not wait for the store. It compares names, because Netty and Reactor are optional. */
public final class EventLoops {

    /** The threads of the backends, and the timer that lets a service's dispatcher grow. */
    private static final Pattern LIBRARY_THREADS =
            Pattern.compile("distsync-(?!.*-dispatch-\\d+$)((local|redis|kafka|raft|jdbc|simulated)(-.*)?|.*-timer)");

    private static final ClassValue<Boolean> NON_BLOCKING = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass();
            return type.getName().equals("reactor.core.scheduler.NonBlocking")
                    || type.getName().endsWith("netty.util.concurrent.FastThreadLocalThread") // may be shaded
                    || (parent != null && get(parent))
                    || Arrays.stream(type.getInterfaces()).anyMatch(this::get);
        }
    };

    private EventLoops() {}

    /** Returns whether the thread belongs to Netty or to a non-blocking scheduler of Reactor. */
    public static boolean isNonBlocking(Thread thread) {
        return NON_BLOCKING.get(thread.getClass());
    }

    /** Returns whether the thread belongs to Netty, to a non-blocking scheduler of Reactor, or delivers the store's replies. */
    public static boolean includes(Thread thread) {
        return isNonBlocking(thread) || isOwn(thread);
    }

    /** Returns whether the thread delivers the store's replies. */
    public static boolean isOwn(Thread thread) {
        return thread.getName().startsWith("distsync-")
                && LIBRARY_THREADS.matcher(thread.getName()).matches();
    }

    /** Returns whether the calling thread is neither an event loop nor interrupted. */
    public static boolean mayBlock() {
        Thread caller = Thread.currentThread();
        return !caller.isInterrupted() && !includes(caller);
    }
}
