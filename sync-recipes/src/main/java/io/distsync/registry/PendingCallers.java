package io.distsync.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The callers that wait for a write of a registration: either the write in flight or the next write. */
final class PendingCallers {

    /* Threads. Only the registrant accesses the lists, one task at a time. It also completes the futures. */

    private List<CompletableFuture<RegistrationStatus>> current = new ArrayList<>();
    private List<CompletableFuture<RegistrationStatus>> next = new ArrayList<>();

    /** Adds a caller that waits for the next write. */
    void add(CompletableFuture<RegistrationStatus> caller) {
        next.add(caller);
    }

    /** Assigns all waiting callers to the write that is about to be sent. */
    void startWrite() {
        current.addAll(next);
        next = new ArrayList<>();
    }

    /** Removes and returns the callers of the current write. */
    List<CompletableFuture<RegistrationStatus>> takeCurrent() {
        List<CompletableFuture<RegistrationStatus>> taken = current;
        current = new ArrayList<>();
        return taken;
    }

    /** Removes and returns all callers. */
    List<CompletableFuture<RegistrationStatus>> takeAll() {
        startWrite();
        return takeCurrent();
    }
}
