package io.distsync.internal.write;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins the explicit commits of a batch into one, as far as they are independent. Only the combiner uses this class.
 *
 * <p>The store evaluates all checks before the first mutation, so no commit may be able to change the result of a later one's check. Each
 * check then has the same result as in a series of commits, whichever of the earlier ones succeed.
 */
final class SharedCommit<T> {

    private final EntryCache cache;
    private final List<CommitOperation<T>> commits = new ArrayList<>();
    private final Set<Check> checks = new LinkedHashSet<>();
    private final List<Mutation> mutations = new ArrayList<>();
    private long bytes;

    /** The entries after the mutations so far. An addition of the store leaves a key in {@link #addedBlindly} instead. */
    private final Map<String, @Nullable Payload> written = new HashMap<>();

    private final Set<String> addedBlindly = new HashSet<>();
    private final Set<String> createdOrDeleted = new HashSet<>();
    private final Set<String> sequentialPrefixes = new HashSet<>();
    private final Map<String, Version> fences = new HashMap<>();

    /** Takes the first commits of the batch, and at least one. Their {@linkplain WriteOperation#requiredKeys entries} must be cached. */
    SharedCommit(List<WriteOperation<T, ?>> batch, EntryCache cache, long maxBytes) {
        this.cache = cache;
        for (int i = 0; i < batch.size(); i++) {
            CommitOperation<T> commit = CommitOperation.cast(batch.get(i));
            if (i > 0 && !(fits(commit, maxBytes) && isIndependent(commit))) {
                break;
            }
            add(commit, i + 1 < batch.size());
        }
    }

    int size() {
        return commits.size();
    }

    List<Mutation> mutations() {
        return mutations;
    }

    private boolean fits(CommitOperation<T> commit, long maxBytes) {
        return checks.size() + commit.checks().size() + commit.requiredKeys().size() <= Limits.MAX_MUTATIONS
                && mutations.size() + commit.mutations().size() <= Limits.MAX_MUTATIONS
                && bytes + commit.maxBytes() <= maxBytes;
    }

    private boolean isIndependent(CommitOperation<T> commit) {
        return Collections.disjoint(addedBlindly, commit.requiredKeys())
                && commit.checks().stream().noneMatch(this::isAffected);
    }

    private boolean isAffected(Check check) {
        if (check instanceof Check.Fence fence) {
            return !fences.getOrDefault(fence.name(), fence.token()).equals(fence.token());
        }
        String key = check instanceof Check.Exists exists ? exists.key() : ((Check.VersionIs) check).key();
        return sequentialPrefixes.stream().anyMatch(key::startsWith)
                || createdOrDeleted.contains(key)
                || (check instanceof Check.VersionIs && (written.containsKey(key) || addedBlindly.contains(key)));
    }

    private void add(CommitOperation<T> commit, boolean hasSuccessor) {
        List<Mutation> own = commit.plan(mutations.size(), cache, this::entry);
        checks.addAll(commit.plannedChecks());
        mutations.addAll(own);
        commits.add(commit);
        if (hasSuccessor) {
            bytes += commit.maxBytes();
            own.forEach(mutation -> note(mutation, commit.checks()));
            for (Check check : commit.checks()) {
                if (check instanceof Check.Fence fence) {
                    fences.merge(fence.name(), fence.token(), (one, other) -> one.isNewerThan(other) ? one : other);
                }
            }
        }
    }

    private @Nullable Payload entry(String key) {
        return written.containsKey(key)
                ? written.get(key)
                : Objects.requireNonNull(cache.get(key)).payload();
    }

    private void note(Mutation mutation, List<Check> ownChecks) {
        if (mutation instanceof Mutation.PutSequential sequential) {
            sequentialPrefixes.add(sequential.prefix());
            return;
        }
        String key = CommitOperation.keyOf(mutation);
        if (mutation instanceof Mutation.Add) {
            addedBlindly.add(key);
        } else {
            written.put(key, mutation.payload());
        }
        if (mutation instanceof Mutation.Delete || !ownChecks.contains(Check.exists(key))) {
            createdOrDeleted.add(key);
        }
    }

    /** Only a commit that is alone has a selection. */
    Commit toCommit(RequestId request, Version known, TopicOptions options) {
        List<Map<String, String>> headers = new ArrayList<>();
        if (commits.stream().anyMatch(commit -> !commit.headers().isEmpty())) {
            commits.forEach(commit ->
                    headers.addAll(Collections.nCopies(commit.plannedMutations().size(), commit.headers())));
        }
        CommitOperation<T> first = commits.get(0);
        return new Commit(
                first.format().topic().name(),
                request,
                known,
                List.copyOf(checks),
                mutations,
                first.selection(),
                options,
                headers);
    }
}
