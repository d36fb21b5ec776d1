package io.distsync.job;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a copy of the topic of the jobs through one subscription. It never writes. */
final class JobView {

    /* Threads. The driver's mailbox calls all methods and the observer. */

    /** Receives the changes after the view has applied them. */
    interface Observer {

        /**
         * Reports that a snapshot has replaced the given jobs.
         *
         * @param continued whether the snapshot is a later state of the same epoch, so that the store has lost nothing
         */
        void onSnapshot(Map<String, StoredJob> before, boolean continued);

        /** Reports a change of the slot, or of the definition if the slot is {@code null}. */
        void onChange(String job, @Nullable Slot slot);

        /** Reports the end of a snapshot or a commit. */
        void onApplied();
    }

    private record Waiter(Version head, CompletableFuture<Void> reached) {}

    private final JobTopic topic;
    private final Mailbox mailbox;
    private final Observer observer;
    private final List<Waiter> waiters = new ArrayList<>();
    private Map<String, StoredJob> jobs = new HashMap<>();
    private @Nullable Version head;
    private boolean following;

    JobView(JobTopic topic, Mailbox mailbox, Observer observer) {
        this.topic = topic;
        this.mailbox = mailbox;
        this.observer = observer;
    }

    /** Subscribes until the map closes. An application without jobs never calls this method. */
    void follow() {
        if (following) {
            return;
        }
        following = true;
        var unused = topic.map().follow(Scope.entries(), Version.ABSENT, new MapListener<>() {
            @Override
            public void onSnapshot(List<MapEntry<StoredJobEntry>> entries, Version at) {
                mailbox.post(() -> replace(entries, at));
            }

            @Override
            public void onChanges(List<MapChange<StoredJobEntry>> changes) {
                mailbox.post(() -> update(changes));
            }
        });
    }

    boolean isLoaded() {
        return head != null;
    }

    StoredJob job(String name) {
        StoredJob job = jobs.get(name);
        return job == null ? new StoredJob(name) : job;
    }

    Set<String> names() {
        return jobs.keySet();
    }

    /** Completes the future when the view contains all changes up to the head. */
    void whenReached(Version target, CompletableFuture<Void> reached) {
        follow();
        waiters.add(new Waiter(target, reached));
        releaseWaiters();
    }

    private void replace(List<MapEntry<StoredJobEntry>> entries, Version at) {
        Map<String, StoredJob> before = jobs;
        jobs = new HashMap<>();
        entries.forEach(entry -> apply(entry.key(), entry.versioned(), (job, slot) -> {}));
        boolean continued = head != null && head.epoch() == at.epoch() && !head.isNewerThan(at);
        head = at;
        observer.onSnapshot(before, continued);
        applied();
    }

    private void update(List<MapChange<StoredJobEntry>> changes) {
        changes.forEach(change -> apply(change.key(), change.versioned(), observer::onChange));
        head = changes.get(changes.size() - 1).versioned().version();
        applied();
    }

    private void applied() {
        observer.onApplied();
        releaseWaiters();
    }

    private void releaseWaiters() {
        Version reached = head;
        waiters.removeIf(waiter -> waiter.reached().isDone()
                || (reached != null
                        && !waiter.head().isNewerThan(reached)
                        && waiter.reached().complete(null)));
    }

    /** Ignores keys of other kinds, which a later release may add. */
    private void apply(String key, Versioned<StoredJobEntry> entry, BiConsumer<String, @Nullable Slot> changed) {
        StoredJobEntry value = entry.present() ? entry.value() : new StoredJobEntry(null, null, null, null);
        if (key.startsWith(Slot.DEFINITION)) {
            String name = key.substring(Slot.DEFINITION.length());
            edit(name, job -> job.setDefinition(value.definition(), entry.version()));
            changed.accept(name, null);
        } else if (key.startsWith(Slot.STATE)) {
            Slot slot = Slot.parse(Slot.STATE, key);
            edit(slot.job(), job -> job.setState(slot, value.state(), entry.version()));
            changed.accept(slot.job(), slot);
        } else if (key.startsWith(Slot.LEASE)) {
            Slot slot = Slot.parse(Slot.LEASE, key);
            edit(slot.job(), job -> job.setLeased(slot, entry.present()));
            changed.accept(slot.job(), slot);
        } else if (key.startsWith(Slot.HISTORY) && value.record() != null) {
            Slot slot = Slot.ofHistoryKey(key);
            jobs.computeIfAbsent(slot.job(), StoredJob::new)
                    .addRecord(value.record().toRecord(slot), entry.version());
        }
    }

    private void edit(String name, Consumer<StoredJob> edit) {
        StoredJob job = jobs.computeIfAbsent(name, StoredJob::new);
        edit.accept(job);
        if (job.isEmpty()) {
            jobs.remove(name);
        }
    }
}
