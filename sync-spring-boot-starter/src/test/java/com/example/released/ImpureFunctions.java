package com.example.released;

import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Queues blocking and asynchronous updates whose functions block, throw, and update their own or another topic. */
@Program(releases = "0.6.0")
public class ImpureFunctions {

    private final SyncService sync;
    private final SyncMap<Integer> orders;
    private final SyncMap<Integer> audit;
    private final List<CompletableFuture<?>> calls = new ArrayList<>();

    ImpureFunctions(SyncService sync) {
        this.sync = sync;
        orders = sync.map(Topic.of("orders", Integer.class).withInitial(() -> 0));
        audit = sync.map(Topic.of("audit", Integer.class).withInitial(() -> 0));
    }

    public static void main(String[] arguments) {
        run(ImpureFunctions.class, ImpureFunctions::updateBehindABlockedFunction, "--sync.timeout=60s");
    }

    @SuppressWarnings("NullAway") // One function returns null on purpose.
    private void updateBehindABlockedFunction() {
        CompletableFuture<Integer> step = new CompletableFuture<>();
        queue(
                "blocks",
                () -> orders.update("order", count -> count + step.join()).value());
        eventually().until(() -> step.getNumberOfDependents() > 0);
        queueBoth(
                "another topic",
                count -> count + audit.update("runs", runs -> runs + 1).value());
        queueBoth(
                "own topic", count -> orders.update("other", other -> other + 1).value());
        queueBoth("throws", count -> {
            throw new UnsupportedOperationException();
        });
        queueBoth("null", count -> null);
        queueBoth("plain", count -> count * 2);
        print("read", orders.get("order"));

        step.complete(1);

        calls.forEach(CompletableFuture::join);
        print("read", orders.asMap() + " " + audit.asMap());
    }

    private void queueBoth(String name, UnaryOperator<Integer> function) {
        queue(name, () -> orders.update("order", function).value());
        calls.add(orders.updateAsync("order", function).handle((result, failure) -> {
            print(name + " async", failure == null ? result.value() : failure.getClass());
            return true;
        }));
    }

    private void queue(String name, Callable<?> call) {
        long pending = sync.status().pendingUpdates();
        calls.add(CompletableFuture.runAsync(() -> printOutcome(name, call), task -> new Thread(task).start()));
        eventually().until(() -> sync.status().pendingUpdates() > pending);
    }
}
