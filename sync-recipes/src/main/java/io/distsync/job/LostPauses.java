package io.distsync.job;

import io.distsync.job.StoredJobEntry.Definition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The pauses that this node has seen and that the store has lost. It performs no I/O, and only the driver's mailbox uses it. */
final class LostPauses {

    /*
     * Idea. A node that never saw the pause can store the job first, so a job without a pause proves no resume. A resume leaves
     * Definition.since as it is, while a new job gets the current time. All nodes restore the same value, so a node that was cut
     * off also recognizes the resume of a restored pause.
     */

    private final Map<String, StoredJob> formerJobs = new HashMap<>();

    /** Remembers the paused jobs of a history that the store may not have continued. */
    void suspect(Collection<StoredJob> before) {
        before.stream()
                .filter(job -> job.definition() != null && job.definition().paused())
                .forEach(job -> formerJobs.put(job.name(), job));
    }

    /** Forgets the pause if the store has it, or if an operator has ended it. */
    void compare(StoredJob current) {
        StoredJob former = formerJobs.get(current.name());
        Definition definition = current.definition();
        if (former == null || definition == null) {
            return;
        }
        boolean resumed = current.definitionVersion().isNewerThan(former.definitionVersion())
                && (definition.since() == definitionOf(former).since() || definition.since() == finishedUntil(former));
        if (definition.paused() || resumed) {
            forget(current.name());
        }
    }

    void forget(String name) {
        formerJobs.remove(name);
    }

    boolean contains(String name) {
        return formerJobs.containsKey(name);
    }

    List<String> names() {
        return List.copyOf(formerJobs.keySet());
    }

    /** Returns the definition that restores the pause, and the due times that a resume can make up. */
    Definition restored(StoredJob current) {
        StoredJob former = Objects.requireNonNull(formerJobs.get(current.name()));
        String schedule = definitionOf(former).schedule();
        Definition stored = current.definition();
        if (stored != null && !stored.schedule().equals(schedule)) {
            return stored.withPaused(true);
        }
        long requested = stored == null ? 0 : stored.requested();
        return new Definition(schedule, finishedUntil(former), former.firstUnfinishedDue(), true, requested);
    }

    private static long finishedUntil(StoredJob job) {
        long finished = job.currentSlots().stream()
                .mapToLong(slot -> job.facts(slot).progress().due())
                .min()
                .orElseThrow();
        return Math.max(definitionOf(job).since(), finished);
    }

    private static Definition definitionOf(StoredJob job) {
        return Objects.requireNonNull(job.definition());
    }
}
