package io.distsync.config;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The layout of an application's topic. The entry {@code current/PROFILE} holds a profile's document. The same commit
 * writes a copy to {@code history/SLOT/PROFILE}, so the entry versions of the copies order the changes of all profiles.
 * The slots form a ring: each copy replaces the oldest one.
 */
final class DocumentStore implements AutoCloseable {

    private static final TopicOwner OWNER = TopicOwner.declare("config:");

    private static final String CURRENT = "current/";

    /** Keeps a reply small when documents are large. */
    private static final int DOCUMENTS_PER_READ = 10;

    private final SyncMap<StoredDocument> map;

    /* Threads. Any caller may replace this state, even with an older one. A commit checks it against the store. */
    private volatile @Nullable State lastSeen;

    DocumentStore(SyncService service, String application) {
        map = service.map(Topic.of(OWNER.topicName(application), StoredDocument.class)
                .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS)));
    }

    FirstLoad newFirstLoad() {
        RecipeMap<StoredDocument> topic = RecipeMap.of(map);
        return topic.newFirstLoad("configuration", topic.givenName());
    }

    /** A snapshot, and for each written profile the position of its document in the topic's log. */
    record State(ConfigSnapshot snapshot, Map<String, Version> positions) {

        static State of(List<String> profiles, List<MapEntry<StoredDocument>> entries) {
            State state = new State(ConfigSnapshot.empty(profiles), Map.of());
            for (MapEntry<StoredDocument> entry : entries) {
                state = state.withEntry(entry.key(), entry.versioned());
            }
            return state;
        }

        State withEntry(String currentKey, Versioned<StoredDocument> stored) {
            String profile = currentKey.substring(CURRENT.length());
            if (!stored.version().isNewerThan(positions.getOrDefault(profile, Version.ABSENT))) {
                return this; // A read has overtaken the feed.
            }
            return stored.present() ? with(profile, stored) : without(profile);
        }

        private State with(String profile, Versioned<StoredDocument> stored) {
            Map<String, Version> changed = new HashMap<>(positions);
            changed.put(profile, stored.version());
            return new State(snapshot.with(stored.value().toDocument(profile)), changed);
        }

        private State without(String profile) {
            Map<String, Version> changed = new HashMap<>(positions);
            changed.remove(profile);
            return new State(snapshot.with(ConfigDocument.empty(profile)), changed);
        }
    }

    State read(List<String> profiles) {
        State state = State.of(
                profiles, map.read(Selection.keys(currentKeys(profiles))).entries());
        lastSeen = state;
        return state;
    }

    /** Returns the result of the last read or commit, if it has these profiles. It may be outdated. */
    Optional<State> lastSeen(List<String> profiles) {
        List<String> withDefault = ConfigSnapshot.withDefault(profiles);
        return Optional.ofNullable(lastSeen)
                .filter(state -> state.snapshot().profiles().equals(withDefault));
    }

    Optional<ConfigDocument> read(String profile, long version) {
        return version == 0
                ? Optional.of(ConfigDocument.empty(profile))
                : readCopy(profile, version).map(stored -> stored.value().toDocument(profile));
    }

    private Optional<Versioned<StoredDocument>> readCopy(String profile, long version) {
        return map.get(versionKey(profile, version))
                .filter(stored -> stored.value().version() == version);
    }

    /** Reads the retained versions in the inclusive range, newest first. */
    List<ConfigDocument> readRange(String profile, long oldest, long newest) {
        List<ConfigDocument> documents = new ArrayList<>();
        for (long first = newest; first >= oldest; first -= DOCUMENTS_PER_READ) {
            List<String> keys = LongStream.iterate(first, version -> version >= oldest, version -> version - 1)
                    .limit(DOCUMENTS_PER_READ)
                    .mapToObj(version -> versionKey(profile, version))
                    .toList();
            map.read(Selection.keys(keys))
                    .entries()
                    .forEach(entry -> documents.add(entry.value().toDocument(profile)));
        }
        // A concurrent write may have reused a slot, and a failover may have restored its earlier document.
        documents.removeIf(document -> document.version() > newest || document.version() < oldest);
        return documents;
    }

    /** Returns the newest retained snapshot before the state that passes the test. */
    Optional<ConfigSnapshot> findBefore(State state, Predicate<ConfigSnapshot> test) {
        Optional<State> candidate = before(state);
        while (candidate.isPresent() && !test.test(candidate.get().snapshot())) {
            candidate = before(candidate.get());
        }
        return candidate.map(State::snapshot);
    }

    private Optional<State> before(State state) {
        if (state.positions().isEmpty()) {
            return Optional.empty();
        }
        String profile = Collections.max(state.positions().entrySet(), Map.Entry.comparingByValue())
                .getKey();
        long previous = state.snapshot().document(profile).version() - 1;
        return previous < 1
                ? Optional.of(state.without(profile))
                : readCopy(profile, previous).map(stored -> state.with(profile, stored));
    }

    /** All profiles share their turns, because a write also checks other profiles. */
    RetryTurn newTurn() {
        return new RetryTurn(map, CURRENT);
    }

    /** Writes the document if no document of the expected state has changed. */
    CommitOutcome<StoredDocument> commit(State expected, ConfigDocument document) {
        StoredDocument stored = StoredDocument.of(document);
        CommitOutcome<StoredDocument> outcome = map.commit(commit -> {
            for (String profile : expected.snapshot().profiles()) {
                commit.expect(CURRENT + profile, expected.positions().getOrDefault(profile, Version.ABSENT));
            }
            commit.expectAbsent(RetryTurn.keyOf(CURRENT))
                    .put(CURRENT + document.profile(), stored)
                    .put(versionKey(document.profile(), document.version()), stored);
        });
        if (outcome instanceof CommitOutcome.Committed<StoredDocument> committed) {
            lastSeen =
                    expected.with(document.profile(), committed.written().get(0).versioned());
        }
        return outcome;
    }

    Subscription follow(List<String> profiles, MapListener<StoredDocument> listener) {
        return map.follow(Scope.keys(Set.copyOf(currentKeys(profiles))), Version.ABSENT, listener);
    }

    @Override
    public void close() {
        map.close();
    }

    private static List<String> currentKeys(List<String> profiles) {
        return ConfigSnapshot.withDefault(profiles).stream()
                .map(profile -> CURRENT + profile)
                .toList();
    }

    private static String versionKey(String profile, long version) {
        return "history/" + version % ConfigLimits.RETAINED_VERSIONS + "/" + profile;
    }
}
