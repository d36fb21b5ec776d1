package io.distsync.boot.autoconfigure.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.cache.Drafts.Draft;
import io.distsync.boot.autoconfigure.cache.Drafts.Form;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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

    @Test
    @DisplayName("N21: a write that waits for a commit keeps the state that its value had at the call")
    void deferredWritesAreCopied() {
        inTransaction(status -> drafts(0).plain(key, () -> new Draft("loaded")).text = "changed");
        assertThat(read().text).isEqualTo("loaded");

        inTransaction(status -> {
            drafts(0).put(key, new Draft("put")).text = "changed";
            read().text = "changed";
            assertThat(read().text).isEqualTo("put");
        });
        assertThat(read().text).isEqualTo("put");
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
