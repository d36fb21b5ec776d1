package io.distsync.release;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.HeldDriver;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Executes the commands for groups. In Redis and Kafka mode, it opens a second backend, whose driver it can hold. */
final class GroupNode implements GroupCommands {

    /** Differs from the senders of {@link TopicNode} and {@link TurnNode}. */
    private final long sender = ProcessHandle.current().pid() << 32;

    private final List<String> servers;
    private SyncBackend backend;
    private @Nullable HeldDriver driver;
    private long requests;

    GroupNode(List<String> servers, SyncBackend backend) {
        this.servers = servers;
        this.backend = backend;
    }

    @Override
    public void incrementTogether(List<Increment> increments) {
        if (driver == null && Backends.usesRedis(servers)) {
            driver = new HeldDriver();
            backend = Backends.open(servers, driver);
        }
        List<Commit> commits = increments.stream().map(this::commitOf).toList();
        List<CompletionStage<CommitResult>> replies = driver == null
                ? commits.stream().map(backend::commit).toList()
                : driver.commitTogether(backend, commits);
        replies.forEach(reply -> assertThat(answer(reply)).isInstanceOf(Committed.class));
    }

    /** The sender knows only the version of an existing entry, which precedes the head if another entry has changed since. */
    private Commit commitOf(Increment increment) {
        Page page = answer(backend.read(increment.topic(), Selection.keys(increment.key())));
        Optional<Entry> entry = page.entries().stream().findFirst();
        Version version = entry.map(Entry::version).orElse(Version.ABSENT);
        long value = entry.map(found -> found.payload().integer()).orElse(0L);
        return Commit.of(
                increment.topic(),
                new RequestId(sender, ++requests),
                entry.isPresent() ? version : page.head(),
                increment.checked() ? List.of(Check.versionIs(increment.key(), version)) : List.of(),
                List.of(Mutation.put(increment.key(), Payload.ofInteger(value + 1))));
    }

    @Override
    public long redisGroups() {
        return driver == null ? 0 : driver.groups();
    }
}
