package io.distsync.event.internal.append;

import io.distsync.SyncMap;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.service.RecipeMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Sets the appends to a contended stream aside until this node has its turn, while the other streams continue. */
final class StreamTurns {

    /* Threads. Any thread may call isEmpty(). Only the appender calls the other methods. */

    private record Aside(RetryTurn turn, CompletableFuture<Void> started, List<PendingAppend> appends) {}

    private static final int MAX_PAUSE_MILLIS = 100;

    private final SyncMap<?> map;
    private final Runnable wake;
    private final Map<String, Aside> waiting = new ConcurrentHashMap<>();
    private final Map<String, RetryTurn> held = new HashMap<>();
    private boolean stopped;

    /** @param wake has the appender call {@link #takeReady} */
    StreamTurns(SyncMap<?> map, Runnable wake) {
        this.map = map;
        this.wake = wake;
    }

    boolean isContended(String stream) {
        return held.containsKey(stream) || RetryTurn.isContended(map, stream);
    }

    /** Returns the appends that may be sent now. Those of one stream are adjacent, and stay together. */
    List<PendingAppend> admit(List<PendingAppend> batch) {
        List<PendingAppend> admitted = new ArrayList<>(batch.size());
        String stream = null;
        boolean waits = false;
        for (PendingAppend each : batch) {
            if (!each.stream().equals(stream)) {
                stream = each.stream();
                waits = waiting.containsKey(stream)
                        || (!each.isCommand() && !held.containsKey(stream) && isContended(stream));
            }
            if (waits) {
                setAside(each);
            } else {
                admitted.add(each);
            }
        }
        return admitted;
    }

    /** A command takes its turn before it loads. A second wait would be behind that turn, so a command ends the wait. */
    void setAside(PendingAppend append) {
        Aside aside = waiting.get(append.stream());
        if (aside == null) {
            int lockouts = append.lockouts();
            RetryTurn turn = new RetryTurn(map, append.stream(), append.deadlineNanos());
            aside = new Aside(turn, turn.request().thenCompose(started -> pause(lockouts)), new ArrayList<>());
            waiting.put(append.stream(), aside);
            var unused = aside.started().thenRun(wake);
        }
        aside.appends().add(append);
        if (append.isCommand()) {
            aside.started().complete(null);
        }
    }

    /** Gives a transaction time to release the stream. Further transactions wait for the turn of this node meanwhile. */
    private CompletableFuture<Void> pause(int lockouts) {
        if (lockouts == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        RecipeMap.of(map)
                .timer()
                .schedule(() -> ended.complete(null), Duration.ofMillis(Math.min(2L * lockouts, MAX_PAUSE_MILLIS)));
        return ended;
    }

    /** Returns the appends whose wait has ended, in the order of each stream. */
    List<PendingAppend> takeReady() {
        List<PendingAppend> ready = new ArrayList<>();
        waiting.forEach((stream, aside) -> {
            if (stopped || aside.started().isDone()) {
                waiting.remove(stream);
                held.put(stream, aside.turn());
                ready.addAll(aside.appends());
            }
        });
        return ready;
    }

    /** Ends the turns that the batch has used. */
    void release(List<PendingAppend> batch) {
        for (int i = 0; i < batch.size() && !held.isEmpty(); i++) {
            RetryTurn turn = held.remove(batch.get(i).stream());
            if (turn != null) {
                turn.close();
            }
        }
    }

    /** Ends all waits, now and later. */
    void stop() {
        stopped = true;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
