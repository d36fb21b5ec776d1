package io.distsync.event.internal.append;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.backend.Check;
import io.distsync.error.StaleTokenException;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Translates a {@link Fence} into the checks of a commit, and a conflict into the failure of its holder. */
public final class Fencing {

    private Fencing() {}

    /** Returns a fence with the tokens of both. A commit cannot both check an older token and record a newer one. */
    public static Fence combine(@Nullable Fence earlier, Fence added) {
        Objects.requireNonNull(added, "fence");
        return earlier == null ? added : earlier.and(added);
    }

    public static void addTo(CommitBuilder<byte[]> commit, Map<String, FencingToken> tokens) {
        tokens.forEach((name, token) -> commit.fence(name, token.version()));
    }

    /** Raises the fence for a repetition. Its events are stored, so a failure as not applied would mislead the caller. */
    public static void raiseUnlessStale(RawTopic topic, @Nullable Fence fence) {
        if (fence != null) {
            var unused = topic.commit(commit -> addTo(commit, fence.tokens()));
        }
    }

    /** Raises the fence in a commit of its own, or throws if it is stale. */
    public static void raise(RawTopic topic, Fence fence) {
        StaleTokenException stale = failureOf(fence, topic.commit(commit -> addTo(commit, fence.tokens())));
        if (stale != null) {
            throw stale;
        }
    }

    /** Returns the failure if the commit, which has checked the fence, has found one of its tokens stale. */
    public static @Nullable StaleTokenException failureOf(@Nullable Fence fence, CommitOutcome<byte[]> outcome) {
        if (fence != null && outcome instanceof CommitOutcome.Conflict<byte[]> conflict) {
            for (CommitOutcome.Failed<byte[]> failed : conflict.failed()) {
                if (failed.check() instanceof Check.Fence check
                        && fence.tokens().containsKey(check.name())) {
                    return stale(check.name(), check.token(), Objects.requireNonNull(failed.fence()));
                }
            }
        }
        return null;
    }

    static StaleTokenException stale(String name, Version token, Version newest) {
        return new StaleTokenException(
                "the event store was not written: fence '" + Text.quote(name) + "' has seen a newer token than "
                        + FencingToken.of(token) + ": " + FencingToken.of(newest),
                newest);
    }
}
