package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.run;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.stereotype.Component;

/** Handles the changes of a map on an executor and in stages, in local mode. Some of the calls fail. */
@Program(releases = "0.4.0", mode = "local")
@EnableAsync
public class AsyncListeners {

    @SyncTopic("orders")
    record Order(int items) {}

    private final SyncMap<Order> orders;

    AsyncListeners(SyncMap<Order> orders) {
        this.orders = orders;
    }

    public static void main(String[] arguments) {
        run(AsyncListeners.class, AsyncListeners::order);
    }

    private void order() {
        for (int items : List.of(1, 2, 0, 3)) {
            orders.put("order-" + items, new Order(items));
        }
        await("begins order-1", "async", "stage");
        print("result", "all orders are placed");
        await("ends order-3", "async", "stage");
    }

    @Component
    static class Shipping {

        @Async
        @SyncListener
        public void pack(String id, Order order) {
            print(
                    "async",
                    "runs on Spring's executor: "
                            + Thread.currentThread().getName().startsWith("task-"));
            handle("async", id, order);
        }

        @SyncListener
        public CompletionStage<Void> bill(String id, Order order) {
            return CompletableFuture.runAsync(() -> handle("stage", id, order), task -> new Thread(task).start());
        }

        /** The first call blocks while further changes arrive, so an overlapping call would appear before its end. */
        private static void handle(String channel, String id, Order order) {
            print(channel, "begins " + id);
            await("all orders are placed", "result");
            if (order.items() == 0) {
                throw new IllegalArgumentException("empty order");
            }
            print(channel, "ends " + id);
        }
    }
}
