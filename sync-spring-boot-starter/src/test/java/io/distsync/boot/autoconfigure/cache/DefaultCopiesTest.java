package io.distsync.boot.autoconfigure.cache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.Drafts.Draft;
import io.distsync.boot.autoconfigure.cache.Drafts.Form;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;

/** Tests mutable values in Spring's caches without {@code copy-values}. */
@ExtendWith(OutputCaptureExtension.class)
class DefaultCopiesTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withUserConfiguration(CachingNodes.Caching.class, Drafts.class)
            .withPropertyValues("sync.cache.enabled=true");

    @Test
    void eachCallerChangesItsOwnCopy(CapturedOutput output) {
        contexts.run(context -> {
            Drafts drafts = context.getBean(Drafts.class);
            for (Form form : Form.values()) {
                for (String row : List.of("stored", "reloaded", "reloaded")) {
                    form.read(drafts, form, () -> new Draft(row), draft -> {
                        assertThat(draft.text).as(form.name()).isEqualTo("stored");
                        draft.text = "changed";
                    });
                }
            }
            drafts.user("ann").eraseCredentials();
            assertThat(drafts.user("ann").getPassword()).isEqualTo("secret");
        });
        assertThat(output).doesNotContain("same mutable");
    }

    @Test
    void collectionIsCopiedWithoutItsImmutableElements() {
        contexts.run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("names");
            String tea = "tea";
            for (Object own : List.of(
                    new ArrayList<>(List.of(tea)), new HashSet<>(List.of(tea)), new HashMap<>(Map.of(1, tea)))) {
                cache.put(1, own);
                elementsOf(own).clear();
                elementsOf(read(cache)).clear();

                assertThat(read(cache)).hasSameClassAs(own);
                assertThat(elementsOf(read(cache))).singleElement().isSameAs(tea);
            }

            List<String> unmodifiable = Collections.unmodifiableList(new ArrayList<>(List.of(tea)));
            cache.put(1, unmodifiable);
            assertThat(read(cache)).isSameAs(unmodifiable);
        });
    }

    @Test
    void valueThatCannotBeCopiedIsReportedOnce(CapturedOutput output) {
        contexts.run(context -> {
            Draft open = new Draft("open");
            open.editor = new Object();
            context.getBean(Drafts.class).put(1, open);
            context.getBean(Drafts.class).put(2, open);
        });
        assertThat(output).containsOnlyOnce("same mutable").contains("'drafts'", "copy-values");
    }

    private static Object read(Cache cache) {
        return requireNonNull(cache.get(1, Object.class));
    }

    private static Collection<?> elementsOf(Object value) {
        return value instanceof Map<?, ?> map ? map.values() : (Collection<?>) value;
    }
}
