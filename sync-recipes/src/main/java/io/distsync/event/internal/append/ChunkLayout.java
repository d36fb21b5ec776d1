package io.distsync.event.internal.append;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.StagingArea;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Run;
import io.distsync.event.internal.format.Tail;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Distributes the additions of one commit over chunks, and writes the entries that hold and locate them. */
final class ChunkLayout {

    private final List<Draft> drafts = new ArrayList<>();
    private final Map<String, Placement> placements;
    private final Map<String, CohortPointer> pointers = new LinkedHashMap<>();
    private final @Nullable Cohort extendedCohort;

    /** A chunk that can still grow. */
    private static final class Draft {
        final String key;
        final List<Run> runs = new ArrayList<>();
        int events;
        long bytes;

        Draft(String key) {
            this.key = key;
        }
    }

    /**
     * The place of a run.
     *
     * @param through the number of events in the chunk up to the end of the run
     * @param member the stream's number in the cohort, or -1 for its own chunk
     * @param earlier the stream's previous run in this commit
     */
    private record Placement(
            Run run,
            Draft chunk,
            int through,
            int member,
            @Nullable Placement earlier) {}

    ChunkLayout(CohortRule.Division division) {
        placements = new HashMap<>(
                2 * (division.shared().size() + division.separate().size()));
        extendedCohort = division.cohort() == null ? null : addShared(division.cohort(), division.shared());
        division.separate().forEach(this::addSeparate);
    }

    /** Returns the extended cohort, or {@code null} if it receives no events. */
    private @Nullable Cohort addShared(Cohort cohort, List<Addition> additions) {
        Cohort extended = cohort;
        Draft draft = null;
        int[] counts = new int[CohortRule.MAX_MEMBERS];
        for (Addition each : additions) {
            if (each.events().isEmpty()) {
                continue;
            }
            if (draft != null
                    && (draft.events + each.events().size() > Chunk.MAX_EVENTS
                            || draft.bytes >= CohortRule.FULL_CHUNK_BYTES)) {
                extended = extended.withChunk(Arrays.copyOf(counts, cohort.members() + pointers.size()));
                Arrays.fill(counts, 0);
                draft = null;
            }
            if (draft == null) {
                draft = startChunk(Keys.sharedChunk(cohort.key(), extended.chunks()));
            }
            counts[addMember(cohort, each, draft)] = each.events().size();
        }
        return draft == null ? null : extended.withChunk(Arrays.copyOf(counts, cohort.members() + pointers.size()));
    }

    private int addMember(Cohort cohort, Addition addition, Draft draft) {
        Tail tail = addition.tail();
        boolean joins = !tail.isIn(cohort);
        int member = joins
                ? cohort.members() + pointers.size()
                : Objects.requireNonNull(tail.shared()).member();
        Run run =
                new Run(addition.stream(), tail.number() + 1, joins ? tail.first() : Run.CONTINUED, addition.events());
        if (joins) {
            pointers.put(Keys.chunk(run.stream(), run.first()), new CohortPointer(cohort.key(), member));
        }
        draft.bytes += addition.bytes() + run.stream().length();
        place(run, draft, member);
        return member;
    }

    private void addSeparate(Addition addition) {
        List<byte[]> events = addition.events();
        long previous = addition.tail().first();
        int next = 0;
        while (next < events.size()) {
            int start = next;
            long first = addition.tail().number() + 1 + start;
            Draft draft = startChunk(Keys.chunk(addition.stream(), first));
            while (next < events.size() && next - start < Chunk.MAX_EVENTS && draft.bytes < Chunk.FULL_BYTES) {
                draft.bytes += events.get(next++).length;
            }
            place(new Run(addition.stream(), first, previous, events.subList(start, next)), draft, -1);
            previous = first;
        }
    }

    private Draft startChunk(String key) {
        Draft draft = new Draft(key);
        drafts.add(draft);
        return draft;
    }

    private void place(Run run, Draft draft, int member) {
        draft.runs.add(run);
        draft.events += run.events().size();
        placements.compute(run.stream(), (stream, earlier) -> new Placement(run, draft, draft.events, member, earlier));
    }

    /** Adds the last mutations of the commit. The index entry must follow the chunks directly. */
    void writeTo(CommitBuilder<byte[]> commit) {
        if (drafts.isEmpty()) {
            return;
        }
        pointers.forEach((key, pointer) -> commit.put(key, pointer.encode()));
        if (extendedCohort != null) {
            commit.put(extendedCohort.key(), extendedCohort.encode());
        }
        Map<String, List<Run>> index = new LinkedHashMap<>();
        long bytes = IndexItem.ENTRY_OVERHEAD;
        for (Draft draft : drafts) {
            commit.put(draft.key, Chunk.encode(draft.key, null, draft.runs));
            index.put(draft.key, draft.runs);
            bytes += IndexItem.sizeOf(draft.key, draft.runs);
        }
        commit.putSequential(Keys.INDEX, IndexItem.encode(index), LeaseOptions.none())
                .add(Keys.APPENDED, bytes);
    }

    /** Stages the chunks of a layout without a cohort. The store adds the index entry and the size when it moves them. */
    void stageIn(StagingArea area, List<Mutation.Put> receipts) {
        List<Mutation.Put> entries = new ArrayList<>();
        Map<String, List<Run>> index = new LinkedHashMap<>();
        long bytes = 0;
        for (Draft draft : drafts) {
            entries.add(new Mutation.Put(
                    draft.key, Payload.ofBytes(Chunk.encode(draft.key, null, draft.runs)), LeaseRule.none()));
            index.put(draft.key, draft.runs);
            bytes += IndexItem.sizeOf(draft.key, draft.runs);
        }
        entries.addAll(receipts);
        area.add(entries, Payload.ofBytes(IndexItem.encodeItems(index)), bytes);
    }

    Stored stored(CommitOutcome.Committed<byte[]> committed) {
        return new Stored(committed);
    }

    /** The layout with the versions that its commit has assigned. */
    final class Stored {

        private final Map<String, Version> versions = new HashMap<>();
        private final @Nullable Cohort cohort;

        private Stored(CommitOutcome.Committed<byte[]> committed) {
            committed
                    .written()
                    .forEach(each -> versions.put(each.key(), each.versioned().version()));
            cohort = extendedCohort == null ? null : extendedCohort.at(versionOf(extendedCohort.key()));
        }

        /** Returns the cohort if the commit has extended it. */
        @Nullable
        Cohort cohort() {
            return cohort;
        }

        Version position(String stream, long number) {
            Placement place = Objects.requireNonNull(placements.get(stream));
            while (number < place.run().first()) {
                place = Objects.requireNonNull(place.earlier());
            }
            return Chunk.position(
                    versionOf(place.chunk().key),
                    place.chunk().events - place.through() + place.run().last() - number);
        }

        Tail tailAfter(Addition addition) {
            Placement place = placements.get(addition.stream());
            if (place == null) {
                return addition.tail();
            }
            Run run = place.run();
            if (cohort == null || place.member() < 0) {
                return new Tail(run.first(), run.last(), versionOf(place.chunk().key), null);
            }
            Tail.Shared shared = new Tail.Shared(cohort.key(), place.member(), cohort.version());
            return run.startsEntry()
                    ? new Tail(run.first(), run.last(), versionOf(Keys.chunk(run.stream(), run.first())), shared)
                    : new Tail(
                            addition.tail().first(), run.last(), addition.tail().version(), shared);
        }

        private Version versionOf(String key) {
            return Objects.requireNonNull(versions.get(key));
        }
    }
}
