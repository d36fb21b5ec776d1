package io.distsync.job;

import io.distsync.job.JobRule.Facts;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.Progress;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.job.StoredJobEntry.State;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The local copy of the entries of one job. Only the driver's mailbox uses it. */
final class StoredJob {

    private final String name;
    private final Map<Integer, Layout> layouts = new HashMap<>();
    private final Set<Slot> leased = new HashSet<>();
    private @Nullable Versioned<Definition> definition;
    private @Nullable Versioned<JobRecord> last;

    StoredJob(String name) {
        this.name = name;
    }

    /** The slots that the job has for one number of shards. */
    private static final class Layout {

        final Map<Slot, Versioned<State>> states = new HashMap<>();
        Version written = Version.ABSENT;

        /** The last due time that any slot has started or finished. */
        long furthestDue;

        /** The last request that any slot has taken on. */
        long furthestRequest;

        /** The progress that all slots have reached, or {@code null} if it must be computed again. */
        @Nullable
        Progress common;
    }

    /** A value with the version of its entry. */
    record Versioned<T>(T value, Version version) {}

    void setDefinition(@Nullable Definition value, Version version) {
        definition = value == null ? null : new Versioned<>(value, version);
        last = value == null ? null : last;
    }

    void setState(Slot slot, @Nullable State value, Version version) {
        Layout layout = layouts.computeIfAbsent(slot.shards(), shards -> new Layout());
        layout.common = null;
        if (value != null) {
            layout.states.put(slot, new Versioned<>(value, version));
            layout.furthestDue =
                    Math.max(layout.furthestDue, Math.max(value.progress().due(), runningDue(value)));
            layout.furthestRequest =
                    Math.max(layout.furthestRequest, value.progress().request());
            layout.written = version.isNewerThan(layout.written) ? version : layout.written;
        } else {
            layout.states.remove(slot);
        }
        if (layout.states.isEmpty()) {
            layouts.remove(slot.shards());
        }
    }

    void setLeased(Slot slot, boolean value) {
        if (value) {
            leased.add(slot);
        } else {
            leased.remove(slot);
        }
    }

    void addRecord(JobRecord record, Version version) {
        if (last == null || version.isNewerThan(last.version())) {
            last = new Versioned<>(record, version);
        }
    }

    boolean isEmpty() {
        return definition == null && layouts.isEmpty() && leased.isEmpty();
    }

    String name() {
        return name;
    }

    @Nullable
    Definition definition() {
        return definition == null ? null : definition.value();
    }

    Version definitionVersion() {
        return definition == null ? Version.ABSENT : definition.version();
    }

    @Nullable
    JobRecord last() {
        return last == null ? null : last.value();
    }

    Versioned<State> state(Slot slot) {
        Layout layout = layouts.get(slot.shards());
        Versioned<State> state = layout == null ? null : layout.states.get(slot);
        return state == null ? new Versioned<>(State.NEW, Version.ABSENT) : state;
    }

    /** Returns the slots for the number of shards that was written last. */
    List<Slot> currentSlots() {
        int shards = layouts.entrySet().stream()
                .max(Comparator.comparing(layout -> layout.getValue().written))
                .map(Map.Entry::getKey)
                .orElse(0);
        return IntStream.range(0, Math.max(1, shards))
                .mapToObj(index -> new Slot(name, shards, index))
                .toList();
    }

    /** Returns the facts of a slot. The job must have a definition. */
    Facts facts(Slot slot) {
        State state = state(slot).value();
        Progress progress = state.progress();
        for (Map.Entry<Integer, Layout> other : layouts.entrySet()) {
            if (other.getKey() != slot.shards()) {
                progress = progress.max(commonProgress(other.getKey(), other.getValue()));
            }
        }
        return new Facts(Objects.requireNonNull(definition()), state, progress, leased.contains(slot));
    }

    /** Returns the time of the latest request, if a slot has not started its run. The job must have a definition. */
    @Nullable
    Instant waitingRequest() {
        return currentSlots().stream().map(this::facts).anyMatch(Facts::isRequested)
                ? Instant.ofEpochMilli(Objects.requireNonNull(definition()).requested())
                : null;
    }

    /** @param shard the index of the shard, or {@code null} if the job has no shards */
    boolean hasManualRun(@Nullable Integer shard) {
        Run run = state(currentSlots().get(shard == null ? 0 : shard)).value().run();
        return run != null && run.manual();
    }

    /** Returns another number of shards with which the running due time of the slot has also started. */
    Optional<Integer> repeatedLayout(Slot slot) {
        long due = runningDue(state(slot).value());
        return layouts.entrySet().stream()
                .filter(other -> due > 0 && other.getKey() != slot.shards() && other.getValue().furthestDue >= due)
                .map(Map.Entry::getKey)
                .findAny();
    }

    /** Returns another number of shards with which the first attempt of a run has started, unless an operator has accepted the repeat. */
    Optional<Integer> layoutThatStarted(Slot slot, Run run) {
        return layouts.entrySet().stream()
                .filter(other -> other.getKey() != slot.shards()
                        && run.attempt() == 1
                        && run.due() > Objects.requireNonNull(definition()).repeatsUpTo())
                .filter(other ->
                        run.due() <= (run.manual() ? other.getValue().furthestRequest : other.getValue().furthestDue))
                .map(Map.Entry::getKey)
                .findAny();
    }

    /** Returns the due time of a running scheduled attempt, or 0. */
    private static long runningDue(State state) {
        Run run = state.run();
        return run != null && state.claimed() && !run.manual() ? run.due() : 0;
    }

    /** A new number of shards moves keys between slots, so it continues from the progress that holds for all keys. */
    private static Progress commonProgress(int shards, Layout layout) {
        if (layout.common == null) {
            layout.common = layout.states.size() < shards
                    ? Progress.NONE
                    : layout.states.values().stream()
                            .map(state -> state.value().progress())
                            .reduce(Progress::min)
                            .orElseThrow();
        }
        return layout.common;
    }

    /** Returns the next due time of a slot for a node that does not have the stored schedule. */
    static long storedNextDue(Facts facts) {
        State state = facts.state();
        Definition definition = facts.definition();
        return state.schedule().equals(definition.schedule())
                ? Math.max(state.next(), definition.firstDue()) // The job may have had another schedule meanwhile.
                : Math.max(state.progress().due() < definition.firstDue() ? 0 : state.next(), definition.firstDue());
    }

    /** Returns the definition with which a node registers the job. The first due time of a rate or a delay follows the last run. */
    Definition redefine(JobRule rule, long now) {
        if (definition == null) {
            return rule.define(null, JobSchedule.NEVER, now);
        }
        Definition changed = rule.define(definition.value(), firstUnfinishedDue(), now);
        long firstDue = currentSlots().stream()
                .mapToLong(slot -> rule.nextDue(changed.since(), facts(slot).progress()))
                .min()
                .orElseThrow();
        return new Definition(changed.schedule(), changed.since(), firstDue, changed.paused(), changed.requested());
    }

    /** Returns the earliest due time that is not finished, by the stored schedule. The job must have a definition. */
    long firstUnfinishedDue() {
        return currentSlots().stream()
                .map(this::facts)
                .mapToLong(facts -> {
                    Run postponed = facts.state().postponed();
                    Run run = postponed == null ? facts.unfinishedRun() : postponed;
                    return run == null || run.manual() ? storedNextDue(facts) : run.due();
                })
                .min()
                .orElseThrow();
    }
}
