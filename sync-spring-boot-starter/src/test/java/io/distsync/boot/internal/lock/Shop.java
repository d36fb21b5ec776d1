package io.distsync.boot.internal.lock;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A bean with a locked method for each case of {@link SyncLockedTest}. */
class Shop {

    private final AtomicInteger calls = new AtomicInteger();
    private final SyncLockedGrants grants;

    Shop(SyncLockedGrants grants) {
        this.grants = grants;
    }

    int calls() { // A method, because the fields of a proxy are not initialized.
        return calls.get();
    }

    @SyncLocked("order:#{#id}")
    String byName(@Nullable String id) {
        return grants.current().name();
    }

    @SyncLocked("order:#{#p0}/#{#a1}")
    String byPosition(String id, int part) {
        return grants.current().name();
    }

    @SyncLocked("#{#root.method.name}:#{#root.args[0]}:#{#root.targetClass.simpleName}")
    String byRoot(String id) {
        return grants.current().name();
    }

    @SyncLocked("till:#{@till.number()}")
    String byBean() {
        return grants.current().name();
    }

    @SyncLocked("report")
    String literal() {
        return grants.current().name();
    }

    @SyncLocked(name = "#{#name}", waitFor = "0s", atLeastFor = "1m")
    void atLeast(String name) {}

    @SyncLocked(name = "#{#name}", waitFor = "0s")
    void impatient(String name) {}

    @SyncLocked(name = "#{#name}", waitFor = "PT0S")
    CompletableFuture<String> impatientStage(String name) {
        return CompletableFuture.completedFuture(name);
    }

    @SyncLocked("#{#name}")
    void patient(String name) {}

    @SyncLocked(name = "y", atLeastFor = "1m")
    void atLeastOrThrow() {}

    @SyncLocked("x")
    CompletionStage<String> brokenStage(CompletionStage<String> broken) {
        return broken;
    }

    @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
    void skipVoid() {
        calls.incrementAndGet();
    }

    @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
    @Nullable
    String skipObject() {
        calls.incrementAndGet();
        return "done";
    }

    @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
    Optional<String> skipOptional() {
        calls.incrementAndGet();
        return Optional.of("done");
    }

    @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
    CompletableFuture<String> skipStage() {
        calls.incrementAndGet();
        return CompletableFuture.completedFuture("done");
    }

    @SyncLocked("x")
    String during(Supplier<String> action) {
        return action.get();
    }

    @SyncLocked("x")
    CompletableFuture<String> stage(CompletableFuture<String> work) {
        return work;
    }

    @SyncLocked(name = "job", onBusy = OnBusy.SKIP, atLeastFor = "300ms")
    @Nullable
    String atLeast() {
        return "done";
    }
}
