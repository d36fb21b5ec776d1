package io.distsync.backend.raft;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.raft.internal.disk.Address;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.ServerAccess;
import io.distsync.version.Version;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/** Real members in this JVM, with their own ports and directories. The default timeouts tolerate a busy machine. */
final class TestCluster implements AutoCloseable {

    static final String TOPIC = "topic";
    static final String SNAPSHOT = "snapshot\\.\\d+_\\d+";

    private static final AtomicLong REQUESTS = new AtomicLong();

    /** The voters in the settings of the members that start next. */
    final Map<String, String> voters = new TreeMap<>();

    private final Path root;
    private final Map<String, RaftSyncBackend> running = new TreeMap<>();
    private final Map<String, FaultProxy> proxies = new HashMap<>();
    private final Map<String, String> bindAddresses = new HashMap<>();
    private Consumer<RaftSyncBackend.Builder> settings = builder -> {};

    TestCluster(String... names) {
        ServerAccess.require("Raft members");
        try {
            root = Files.createTempDirectory("raft-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Stream.of(names).forEach(this::assignAddress);
    }

    static String freeAddress() {
        return "127.0.0.1:" + Ports.free();
    }

    String assignAddress(String name) {
        voters.put(name, freeAddress());
        return address(name);
    }

    String address(String name) {
        return requireNonNull(voters.get(name));
    }

    TestCluster with(Consumer<RaftSyncBackend.Builder> more) {
        settings = settings.andThen(more);
        return this;
    }

    /** Routes the incoming connections of each voter through a proxy. */
    TestCluster proxied() {
        bindAddresses.putAll(voters);
        voters.forEach((name, address) ->
                proxies.put(name, FaultProxy.to(Address.parse(address).port())));
        voters.replaceAll((name, address) -> "127.0.0.1:" + proxy(name).port());
        return this;
    }

    FaultProxy proxy(String name) {
        return requireNonNull(proxies.get(name));
    }

    Path directory(String name) {
        return root.resolve(name);
    }

    RaftSyncBackend.Builder builder(String name) {
        RaftSyncBackend.Builder builder = RaftSyncBackend.builder(directory(name))
                .name(name)
                .members(voters)
                .electionTimeout(Duration.ofSeconds(1))
                .requestTimeout(Duration.ofSeconds(20));
        Optional.ofNullable(bindAddresses.get(name)).ifPresent(builder::bindAddress);
        settings.accept(builder);
        return builder;
    }

    RaftSyncBackend start(String name) {
        return start(builder(name));
    }

    RaftSyncBackend start(RaftSyncBackend.Builder builder) {
        RaftSyncBackend member = builder.build();
        running.put(member.status().name(), member);
        return member;
    }

    TestCluster startAll() {
        voters.keySet().forEach(this::start);
        return awaitCurrent();
    }

    TestCluster awaitCurrent() {
        eventually()
                .untilAsserted(() -> assertThat(members())
                        .extracting(RaftSyncBackend::status)
                        .allMatch(RaftStatus::hasMajority));
        return this;
    }

    /** Waits until all running members have the same state at the same index. */
    void awaitConvergence() {
        awaitCurrent();
        eventually()
                .untilAsserted(() -> assertThat(
                                members().stream().map(RaftSyncBackend::digest).distinct())
                        .hasSize(1));
    }

    void awaitProblem(String name, String text) {
        eventually()
                .untilAsserted(() -> assertThat(member(name).status().problem()).contains(text));
    }

    void stop(String name) {
        member(name).close();
        running.remove(name);
    }

    /** Stops all members at once, without a transfer of the leadership. */
    void stopAll() {
        onAllAtOnce(member -> {
            member.node().supervisor().close();
            member.close();
        });
        running.clear();
    }

    /** Restarts the servers of all members at once. The members keep their clients. */
    void restartServers() {
        onAllAtOnce(member -> {
            try {
                member.node().supervisor().restart();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Ratis waits for up to a second when it closes its log. */
    private void onAllAtOnce(Consumer<RaftSyncBackend> action) {
        answer(CompletableFuture.allOf(members().stream()
                .map(member ->
                        CompletableFuture.runAsync(() -> action.accept(member), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new)));
    }

    List<File> files(String name, String pattern) {
        return walk(directory(name).toFile())
                .filter(file -> file.getName().matches(pattern))
                .toList();
    }

    /** Unlike {@link Files#walk}, this does not fail if a running member deletes a file meanwhile. */
    private static Stream<File> walk(File file) {
        File[] children = file.listFiles();
        return Stream.concat(
                Stream.of(file),
                children == null ? Stream.empty() : Stream.of(children).flatMap(TestCluster::walk));
    }

    Path openSegmentFile(String name) {
        return files(name, "log_inprogress_.*").get(0).toPath();
    }

    /** Returns the bytes of a member's open log segment as characters. */
    String openSegment(String name) {
        try {
            return Files.readString(openSegmentFile(name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void erase(String name) {
        delete(directory(name));
    }

    /** Flips one bit in the middle of each matching file. */
    void damage(String name, String pattern) throws IOException {
        assertThat(files(name, pattern)).isNotEmpty();
        for (File file : files(name, pattern)) {
            byte[] bytes = Files.readAllBytes(file.toPath());
            bytes[bytes.length / 2] ^= 1;
            Files.write(file.toPath(), bytes);
        }
    }

    /** Starts a lone member "a" and then adds the other voters, as the manual describes. */
    TestCluster grow(String... added) {
        voters.computeIfAbsent("a", name -> freeAddress());
        RaftSyncBackend founder = start("a");
        for (String name : added) {
            assignAddress(name);
            start(name);
            retrying(() -> founder.addMember(name, address(name)));
        }
        return awaitCurrent();
    }

    RunningGroup group(String name) {
        return eventually()
                .until(() -> member(name).node().router().group(), Optional::isPresent)
                .orElseThrow();
    }

    RaftSyncBackend member(String name) {
        return requireNonNull(running.get(name));
    }

    List<RaftSyncBackend> members() {
        return List.copyOf(running.values());
    }

    String leader() {
        return eventually()
                .until(
                        () -> running.keySet().stream()
                                .filter(name -> member(name)
                                        .node()
                                        .router()
                                        .leadership()
                                        .isPresent())
                                .toList(),
                        leaders -> leaders.size() == 1)
                .get(0);
    }

    List<String> others(String name) {
        return running.keySet().stream().filter(other -> !other.equals(name)).toList();
    }

    /** Advances the log time by exactly the step, even across a leader change, and runs the resulting maintenance. */
    void advance(TestClock clock, Duration step) {
        long now = logMillis();
        for (long target = now + step.toMillis(); now < target; now = logMillis()) {
            clock.advance(Duration.ofMillis(target - now));
        }
        answer(leaderStore().sweep());
        members().stream()
                .map(member -> member.node().store())
                .map(store -> store.current().thenComposeAsync(current -> store.retainFollowedTopics(), store.loop()))
                .toList()
                .forEach(TestCluster::answer);
    }

    private ReplicatedStore leaderStore() {
        return member(leader()).node().store();
    }

    private long logMillis() {
        ReplicatedStore store = leaderStore();
        answer(store.write(new Command.Sweep(List.of())));
        return answer(store.current()).topics().logMillis();
    }

    @Override
    public void close() {
        stopAll();
        proxies.values().forEach(FaultProxy::close);
        delete(root);
    }

    static void delete(Path path) {
        try {
            FileUtils.deleteFully(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <T> T answer(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture()
                    .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Repeats an idempotent call after transient failures. */
    static <T> T retrying(Supplier<CompletionStage<T>> call) {
        return eventually()
                .ignoreExceptionsMatching(
                        e -> e instanceof BackendUnavailableException || e instanceof OutcomeUnknownException)
                .until(() -> Collections.singletonList(answer(call.get())), result -> true) // Awaitility rejects null
                .get(0);
    }

    static Commit commit(SyncBackend member, TopicOptions options, Mutation... mutations) {
        Version head = retrying(() -> member.read(TOPIC, Selection.none())).head();
        return new Commit(
                TOPIC,
                new RequestId(1, REQUESTS.incrementAndGet()),
                head,
                List.of(),
                List.of(mutations),
                Selection.none(),
                options);
    }

    static Commit commit(SyncBackend member, Mutation... mutations) {
        return commit(member, TopicOptions.defaults(), mutations);
    }

    static Version apply(SyncBackend member, Commit commit) {
        CommitResult result = retrying(() -> member.commit(commit));
        assertThat(result).isInstanceOf(CommitResult.Committed.class);
        return result.head();
    }

    static Version put(SyncBackend member, String key, String text) {
        return apply(member, commit(member, Mutation.put(key, Payload.ofBytes(text.getBytes(StandardCharsets.UTF_8)))));
    }

    /** Waits for a second snapshot, which implies that the first one has purged the start of the log. */
    static void writeUntilSnapshot(RaftSyncBackend member) {
        Set<Long> snapshots = new HashSet<>(Set.of(-1L));
        eventually().until(() -> {
            IntStream.range(0, 5).forEach(i -> put(member, "filler", "x".repeat(100)));
            snapshots.add(member.status().snapshotIndex());
            return snapshots.size() > 2;
        });
    }

    static @Nullable String value(SyncBackend member, String key) {
        List<Entry> entries =
                retrying(() -> member.read(TOPIC, Selection.keys(key))).entries();
        return entries.isEmpty() ? null : new String(entries.get(0).payload().bytes(), StandardCharsets.UTF_8);
    }
}
