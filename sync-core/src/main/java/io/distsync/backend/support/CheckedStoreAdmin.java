package io.distsync.backend.support;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.error.ServiceClosedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Validates the arguments of a backend's {@link StoreAdmin}, and rejects calls after the backend has closed. */
record CheckedStoreAdmin(AbstractSyncBackend backend, StoreAdmin admin) implements StoreAdmin {

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        requireNonNull(filter, "filter");
        checkLimit(limit);
        return backend.callIfOpen(() -> admin.listTopics(filter, cursor, limit));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        Limits.checkTopic(topic);
        return backend.callIfOpen(() -> admin.describe(topic));
    }

    @Override
    public CompletionStage<OptionalLong> count(String topic) {
        Limits.checkTopic(topic);
        return backend.callIfOpen(() -> admin.count(topic));
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        checkPeek(topic, selection, maxBytes);
        return backend.callIfOpen(() -> admin.peek(topic, selection, maxBytes));
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        checkPeek(topic, selection, maxBytes);
        return backend.callIfOpen(() -> admin.peekTimed(topic, selection, maxBytes));
    }

    private static void checkPeek(String topic, Selection selection, int maxBytes) {
        Limits.checkTopic(topic);
        requireNonNull(selection, "selection");
        if (maxBytes < 1) {
            throw new IllegalArgumentException("maxBytes must be positive, but is " + maxBytes);
        }
    }

    @Override
    public CompletionStage<Version> positionBefore(String topic, int changes) {
        Limits.checkTopic(topic);
        checkLimit(changes);
        return backend.callIfOpen(() -> admin.positionBefore(topic, changes));
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        Limits.checkTopic(topic);
        checkLimit(limit);
        return backend.callIfOpen(() -> admin.listFences(topic, cursor, limit));
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        requireNonNull(part, "part");
        return backend.callIfOpen(() -> admin.load(part));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        if (minimum < 0 || minimum > Limits.MAX_INTEGER) {
            throw new IllegalArgumentException(
                    "minimum epoch must be 0 to " + Limits.MAX_INTEGER + ", but is " + minimum);
        }
        return backend.callIfOpen(() -> admin.raiseEpoch(minimum));
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return backend.callIfOpen(admin::readEpochFloor);
    }

    @Override
    public CompletionStage<Boolean> isFull(String topic) {
        Limits.checkTopic(topic);
        return backend.callIfOpen(() -> admin.isFull(topic));
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        Limits.checkTopic(topic);
        requireNonNull(head, "head");
        if (idleMillis < 1 || idleMillis > TimeUnit.DAYS.toMillis(1)) {
            throw new IllegalArgumentException("idle time must be from 1 ms to 1 day, but is " + idleMillis + " ms");
        }
        return backend.callIfOpen(() -> admin.purge(topic, head, idleMillis));
    }

    @Override
    public Optional<StoreSnapshot> openSnapshot() {
        requireOpen();
        return admin.openSnapshot();
    }

    @Override
    public Optional<StaleSnapshot> openStaleSnapshot() {
        requireOpen();
        return admin.openStaleSnapshot();
    }

    private void requireOpen() {
        if (backend.isClosed()) {
            throw new ServiceClosedException("the backend is closed");
        }
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > Limits.MAX_PAGE) {
            throw new IllegalArgumentException("limit of a page must be 1 to " + Limits.MAX_PAGE + ", but is " + limit);
        }
    }
}
