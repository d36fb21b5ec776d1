package io.distsync.boot.autoconfigure;

import static io.distsync.testsupport.wait.Waits.eventually;

import java.util.Set;
import java.util.TreeSet;

/** The threads the library has started in this JVM. */
public final class LibraryThreads {

    /**
     * Ignored, because locks and permits that other tests still hold keep these threads alive until their leases end.
     */
    private static final Set<String> RENEWAL_THREADS = Set.of("distsync-locks", "distsync-semaphores");

    private LibraryThreads() {}

    public static Set<String> names() {
        Set<String> names = new TreeSet<>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("distsync") && !RENEWAL_THREADS.contains(thread.getName())) {
                names.add(thread.getName());
            }
        }
        return names;
    }

    public static void awaitNone() {
        eventually().until(() -> names().isEmpty());
    }
}
