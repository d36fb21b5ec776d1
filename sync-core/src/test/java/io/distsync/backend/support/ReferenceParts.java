package io.distsync.backend.support;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.CommitResult.Partial;
import io.distsync.backend.RequestId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Adds the parts of B87 to a store that ignores them. Nothing else may change that store during a call. */
public final class ReferenceParts {

    private final Map<RequestId, Set<Integer>> receipts = new HashMap<>();

    public CommitResult commit(Commit commit, Function<Commit, CommitResult> store) {
        Set<Integer> remembered = receipts.get(commit.request());
        if (remembered != null) {
            return new Partial((Committed) store.apply(commit.without(remembered)), remembered, List.of());
        }
        CommitResult whole = store.apply(commit);
        if (commit.parts().isEmpty() || !(whole instanceof Conflict conflict)) {
            return whole;
        }
        List<Check> failed = conflict.failed().stream().map(FailedCheck::check).toList();
        Set<Integer> skipped = IntStream.range(0, commit.checks().size())
                .filter(check -> failed.contains(commit.checks().get(check)))
                .mapToObj(commit::partOfCheck)
                .collect(Collectors.toSet());
        Committed applied = (Committed) store.apply(commit.without(skipped));
        if (applied.outcomes().stream().anyMatch(Objects::nonNull)) {
            receipts.put(commit.request(), skipped);
        }
        return new Partial(applied, skipped, conflict.failed());
    }
}
