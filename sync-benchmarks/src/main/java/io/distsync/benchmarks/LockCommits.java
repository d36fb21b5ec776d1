package io.distsync.benchmarks;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The floor for an uncontended lock: sends the two commits of a hold to the backend, without the service and the recipe.
 * It has no timeouts, retries or renewals, and supports one thread and one lock.
 */
final class LockCommits implements NamedLocks {

    private static final String PREFIX = "q/";
    private static final Selection TAIL = Selection.last(PREFIX, 2);
    private static final TopicOptions OPTIONS = TopicOptions.defaults().withIdleMillis(60_000);
    private static final Payload CONTENDER =
            Payload.ofBytes("{\"owner\":\"\",\"permits\":1,\"shared\":false}".getBytes(StandardCharsets.UTF_8));

    private final RedisSyncBackend backend;
    private final List<Mutation> join;
    private final long node = ThreadLocalRandom.current().nextLong();
    private Version head = Version.ABSENT;

    LockCommits(String uri, Duration lease) {
        backend = RedisSyncBackend.builder(RedisURI.create(uri)).build();
        join = List.of(Mutation.putSequential(
                PREFIX, CONTENDER, LeaseRule.set(UUID.randomUUID().toString(), lease)));
    }

    @Override
    public Hold acquire(String name) {
        List<Entry> queue = commit(name, List.of(), join, TAIL);
        Checks.requireEqual("queue length", queue.size(), 1);
        Entry own = queue.get(0);
        return new Hold() {
            @Override
            public boolean isHeld() {
                return head.equals(own.version());
            }

            @Override
            public void release() {
                commit(
                        name,
                        List.of(Check.versionIs(own.key(), own.version())),
                        List.of(Mutation.delete(own.key())),
                        Selection.none());
            }
        };
    }

    private List<Entry> commit(String topic, List<Check> checks, List<Mutation> mutations, Selection selection) {
        Commit commit = new Commit(
                topic, new RequestId(node, head.revision()), head, checks, mutations, selection, OPTIONS, List.of());
        var committed = (CommitResult.Committed)
                backend.commit(commit).toCompletableFuture().join();
        head = committed.head();
        return committed.selected().entries();
    }

    @Override
    public boolean isFree(String name) {
        return backend.read(name, TAIL).toCompletableFuture().join().entries().isEmpty();
    }

    @Override
    public void close() {
        backend.close();
    }
}
