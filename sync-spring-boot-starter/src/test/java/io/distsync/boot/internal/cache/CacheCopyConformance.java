package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.cache.Drafts.Draft;
import io.distsync.boot.internal.cache.Drafts.Form;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.security.core.userdetails.User;

/** The cases for Spring's caches with {@code copy-values}. */
abstract class CacheCopyConformance extends CacheTransactionConformance {

    @ParameterizedTest
    @EnumSource
    @DisplayName("N21: neither the first caller of a method nor a later one changes the cached result")
    void callersChangeTheirOwnCopies(Form form) {
        List<String> seen = new ArrayList<>();
        for (String row : List.of("stored", "reloaded", "reloaded")) {
            form.read(drafts(0), key, () -> new Draft(row), draft -> {
                seen.add(draft.text);
                draft.text = "changed";
            });
        }

        assertThat(seen).containsExactly("stored", "stored", "stored");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N21: a result that cannot be copied is not cached, and does not delay the next caller")
    void uncopyableResultIsNotCached(Form form) {
        Draft open = new Draft("open");
        open.editor = new Object();

        assertThat(form.read(drafts(0), key, () -> open, draft -> {})).isSameAs(open);
        assertThat(form.read(drafts(0), key, () -> new Draft("next"), draft -> {}).text)
                .isEqualTo("next");
    }

    @Test
    @DisplayName("N21: a transaction that changes a cached entity and rolls back leaves the cache unchanged")
    void rolledBackChangeIsNotServed() {
        drafts(0).plain(key, () -> new Draft("stored"));

        inTransaction(status -> {
            read().text = "changed";
            status.setRollbackOnly();
        });

        assertThat(read().text).isEqualTo("stored");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("N21: a put whose value changes before the commit, as an entity does in a flush, becomes an eviction")
    void putOfAChangedValueEvicts(boolean changes) {
        drafts(0).put(key, new Draft("stored"));

        inTransaction(status -> {
            Draft draft = drafts(0).put(key, new Draft("put"));
            read().text = "changed";
            draft.text = changes ? "flushed" : "put";
            assertThat(read().text).isEqualTo("put");
        });

        assertThat(read().text).isEqualTo(changes ? "reloaded" : "put");
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, loaded, loaded", "PLAIN, flushed, reloaded", "SYNC, loaded, loaded", "SYNC, flushed, reloaded"})
    @DisplayName("N21: a loaded value that changes before the commit is not cached")
    void loadOfAChangedValueIsDropped(Form form, String atCommit, String expected) {
        inTransaction(status -> form.read(drafts(0), key, () -> new Draft("loaded"), draft -> draft.text = atCommit));

        assertThat(read().text).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("N21: the commit also detects the change of a value that only Java serialization can copy")
    void putOfAChangedSerializedValueEvicts(boolean changes) {
        Cache cache = nodes.get(0).getBean(SyncCacheManager.class).getCache(Drafts.CACHE);
        AtomicIntegerArray versions = new AtomicIntegerArray(1);

        inTransaction(status -> {
            cache.put(key, versions);
            versions.set(0, changes ? 1 : 0);
        });

        assertThat(cache.get(key) == null).isEqualTo(changes);
    }

    @Test
    @DisplayName("N21: a user keeps its password after Spring Security has erased it from another copy")
    void secondLoginFindsThePassword() {
        List<User> logins = new ArrayList<>();
        for (int node : List.of(0, 0, 0, 1, 1)) {
            User user = drafts(node).user(key.toString());
            assertThat(user.getPassword()).isEqualTo("secret");
            user.eraseCredentials();
            logins.add(user);
        }

        assertThat(logins.get(1).getAuthorities()).map(Object::toString).containsExactly("ROLE_ADMIN", "ROLE_USER");
    }

    private Drafts drafts(int node) {
        return nodes.get(node).getBean(Drafts.class);
    }

    private Draft read() {
        return drafts(0).plain(key, () -> new Draft("reloaded"));
    }
}
