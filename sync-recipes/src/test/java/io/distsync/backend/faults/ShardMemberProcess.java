package io.distsync.backend.faults;

import static io.distsync.backend.faults.Processes.report;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions;
import io.distsync.error.SyncException;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.StopReason;
import io.distsync.shard.SyncShards;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that writes to each of its shards and reports their callbacks. The input line {@code hang} blocks all later
 * stops. Any other line is the token of a shard, with which the process then writes without checking its validity.
 */
public final class ShardMemberProcess implements ShardListener {

    static final String GROUP = "tenants";
    static final int COUNT = 6;
    static final Duration LEASE = Duration.ofSeconds(2);
    static final Topic<String> GUARDED =
            Topic.of("guarded", String.class).withRetention(TopicOptions.Retention.everything());

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(50);

    private final SyncMap<String> guarded;
    private final Map<String, Shard> shardsByToken = new ConcurrentHashMap<>();
    private volatile boolean hanging;

    private ShardMemberProcess(SyncMap<String> guarded) {
        this.guarded = guarded;
    }

    /** Joins the group. The arguments are those of {@link Store#open(List)}. */
    public static void main(String[] arguments) {
        SyncService service = SyncService.using(Store.open(List.of(arguments)));
        SyncShards shards = SyncShards.builder(service)
                .owner(String.valueOf(ProcessHandle.current().pid()))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(shards::close));
        ShardMemberProcess process = new ShardMemberProcess(service.map(GUARDED));
        shards.join(
                GROUP,
                COUNT,
                ShardOptions.defaults()
                        .withLease(LEASE)
                        .withStopTimeout(LEASE)
                        .withSettleTime(Duration.ZERO)
                        .withFencedTopics(GUARDED),
                process);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(process::execute);
    }

    private void execute(String line) {
        if (line.equals("hang")) {
            hanging = true;
            report("DONE", line, "");
        } else {
            Shard shard = Objects.requireNonNull(shardsByToken.get(line));
            report(
                    "DONE",
                    "write-" + line,
                    eventually().ignoreExceptions().until(() -> write(shard), Objects::nonNull));
        }
    }

    @Override
    public void started(Shard shard) {
        shardsByToken.put(shard.token().toString(), shard);
        report("STARTED", shard.token(), shard.index());
    }

    @Override
    public void run(Shard shard) {
        while (reportValidity(shard) && (hanging || shard.isActive())) {
            try {
                write(shard);
            } catch (SyncException e) {
                report("FAILED", shard.token(), e.getClass().getSimpleName());
            }
            LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
        }
    }

    @Override
    public void stopped(Shard shard, StopReason reason) {
        report("STOPPED", shard.token(), reason);
        if (hanging) {
            new CompletableFuture<>().join();
        }
    }

    /** Reports the time before a successful check, at which the shard was certainly valid. */
    private static boolean reportValidity(Shard shard) {
        long before = System.nanoTime();
        boolean valid = shard.isValid();
        if (valid) {
            report("VALID", shard.token(), shard.index() + " " + before);
        }
        return valid;
    }

    private boolean write(Shard shard) {
        return guarded.commit(commit -> shard.fence(commit).put("", shard.index() + " " + shard.token()))
                .isCommitted();
    }
}
