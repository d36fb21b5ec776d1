package example;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Updates a state and listens to it with the core alone. */
class Application {

    record Visits(long count) {}

    public static void main(String[] arguments) throws Exception {
        Topic<Visits> topic = Topic.of("visits", Visits.class).withInitial(() -> new Visits(0));
        try (SyncService sync = SyncService.local();
                DistributedSync<Visits> visits = sync.sync(topic)) {
            CompletableFuture<Visits> heard = new CompletableFuture<>();
            visits.onChange(changed -> {
                if (changed.value().count() > 0) {
                    heard.complete(changed.value());
                }
            });
            visits.update(current -> new Visits(current.count() + 1));
            System.out.println(heard.get(1, TimeUnit.MINUTES));
        }
    }
}
