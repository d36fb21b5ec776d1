package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.time.TimeSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults between one client and its member. The conformance suites disconnect any number of clients, which
 * would cost a cluster its majority. Other tests inject faults between the members.
 */
final class FaultyStore implements Store, Store.Feed {

    /* Threads. The event loop owns the feed and the held events. */

    final AtomicBoolean loseNextReply = new AtomicBoolean();
    final AtomicBoolean refuseNext = new AtomicBoolean();

    private final Store member;
    private volatile @Nullable Feed client;
    private volatile @Nullable Instant cutSince;
    private @Nullable List<Consumer<Feed>> held;

    FaultyStore(Store member) {
        this.member = member;
    }

    void cut() {
        cutSince = TimeSource.system().instant();
        member.detach(this);
        onLoop(this::onDisconnected);
    }

    void heal() {
        cutSince = null;
        member.detach(this);
        member.attach(this);
    }

    void holdFeed() {
        onLoop(() -> held = new ArrayList<>());
    }

    void releaseFeed() {
        onLoop(() -> {
            List<Consumer<Feed>> events = Objects.requireNonNullElse(held, List.of());
            held = null;
            events.forEach(this::deliver);
        });
    }

    private void onLoop(Runnable task) {
        answer(CompletableFuture.runAsync(task, loop()));
    }

    @Override
    public <R> CompletionStage<R> write(Command<R> command) {
        if (cutSince != null || refuseNext.getAndSet(false)) {
            return failedFuture(new BackendUnavailableException("injected refusal"));
        }
        CompletionStage<R> result = member.write(command);
        return loseNextReply.getAndSet(false)
                ? result.thenCompose(lost -> failedFuture(new OutcomeUnknownException("injected loss")))
                : result;
    }

    @Override
    public CompletionStage<ReadBarrier.Current> current() {
        return cutSince == null ? member.current() : failedFuture(new BackendUnavailableException("injected outage"));
    }

    @Override
    public <R> CompletionStage<R> scan(Supplier<R> read) {
        return member.scan(read);
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return cutSince == null ? member.readClock() : failedFuture(new BackendUnavailableException("injected outage"));
    }

    @Override
    public void attach(Feed feed) {
        client = feed;
        member.attach(this);
    }

    @Override
    public void detach(Feed feed) {
        member.detach(this);
    }

    @Override
    public Optional<Turns> turns() {
        return cutSince == null ? member.turns() : Optional.empty();
    }

    @Override
    public EventLoop loop() {
        return member.loop();
    }

    @Override
    public BackendInfo info() {
        BackendInfo info = member.info();
        return cutSince == null
                ? info
                : new BackendInfo(info.name(), true, info.maxPayloadBytes(), cutSince, info.details());
    }

    @Override
    public void onConnected() {
        deliver(Feed::onConnected);
    }

    @Override
    public void onDisconnected() {
        deliver(Feed::onDisconnected);
    }

    @Override
    public void onChanges(String topic, List<Change> changes) {
        deliver(feed -> feed.onChanges(topic, changes));
    }

    @Override
    public void onDropped(String topic) {
        deliver(feed -> feed.onDropped(topic));
    }

    @Override
    public boolean follows(String topic) {
        return requireNonNull(client).follows(topic);
    }

    private void deliver(Consumer<Feed> event) {
        if (held == null) {
            event.accept(requireNonNull(client));
        } else {
            held.add(event);
        }
    }
}
