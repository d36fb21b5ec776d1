package io.distsync.backup;

import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("K17: an import lowers no counter or fence, and overwrites only with consent")
@SlowTest
class ImportTest extends BackupTestBase {

    private static final String ID = "store.backup";

    private ResourceKind imports(SyncBackend backend) {
        return backups(backend)
                .withOrigin(new BackupOrigin("shop", "live"))
                .inventory(
                        file.resolveSibling(""),
                        name -> name.equals("typed") ? Optional.of(Topic.of(name, Long.class)) : Optional.empty());
    }

    private Action offer(String verb, String topic) {
        Resource resource = imports(target).find(ID, ResourceQuery.defaults()).orElseThrow();
        return Action.of(
                "imports",
                resource,
                resource.actions().stream()
                        .filter(each ->
                                each.name().equals(verb) && each.target().equals(topic))
                        .findAny()
                        .orElseThrow());
    }

    private void perform(String verb, String topic) {
        imports(target).perform(offer(verb, topic));
    }

    @Test
    void eachActionWritesOnlyWhatItNames() throws IOException {
        from.write("map", put("gone", "true"), put("high", "5"), put("low", "5"), put("text", "true"));
        backUp(source);
        to.write("map", put("high", "9000000000000000000"), put("low", "1"), put("new", "0"), put("text", "false"));

        assertThatThrownBy(() -> perform("overwrite", "map"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("'high' may be a counter");
        perform("add-missing", "map");
        assertThat(values("map"))
                .containsExactly("gone=true", "high=9000000000000000000", "low=1", "new=0", "text=false");
        assertThatThrownBy(() -> perform("add-missing", "map")).hasMessageContaining("would change nothing");
        perform("raise-counters", "map");
        assertThat(values("map"))
                .containsExactly("gone=true", "high=9000000000000000000", "low=5", "new=0", "text=false");
        to.write("map", put("high", "5"));
        perform("overwrite", "map");
        assertThat(values("map")).containsExactly("gone=true", "high=5", "low=5", "new=0", "text=true");
    }

    @Test
    void writesOfTheApplicationAfterTheOfferSurvive() throws IOException {
        from.write("state", put("", "true"));
        from.write("count", put("", "5"));
        backUp(source);
        Action overwrite = offer("overwrite", "state");
        to.write("state", put("", "false"));

        assertThatThrownBy(() -> imports(target).perform(overwrite))
                .hasMessageContaining("has changed since the offer");
        imports(InterceptedBackend.before(target, "commit", "count", earlier -> to.write("count", put("", "6"))))
                .perform(offer("raise-counters", "count"));

        assertThat(values("state")).containsExactly("=false");
        assertThat(values("count")).containsExactly("=6");
    }

    @Test
    void fencesStayAsTheyAre() throws IOException {
        from.write("map", put("a", "1"));
        from.fence("map", "foreign", new Version(5, 1, 0));
        from.fence("map", "newer", new Version(5, 1, 0));
        backUp(source);
        to.fence("map", "newer", new Version(7, 1, 0));

        perform("overwrite", "map");

        assertThat(to.fence("map", "foreign", new Version(4, 1, 0))).isTrue();
        assertThat(to.fence("map", "newer", new Version(6, 1, 0))).isFalse();
    }

    @Test
    void entriesEndAtTheirOriginalTimeAndARemovedTopicStays() throws IOException {
        from.write("map", put("a", "1"), expiring("b", 1), expiring("c", 3));
        backUp(source);
        time.advance(Duration.ofHours(2));
        to.write("map", PLAIN.withIdleMillis(1_000), List.of(put("a", "1"), Mutation.delete("a")));

        perform("add-missing", "map");

        assertThat(values("map")).containsExactly("a=1", "c=1");
        time.advance(Duration.ofMinutes(61));
        assertThat(values("map")).containsExactly("a=1");
    }

    private static Mutation expiring(String key, int hours) {
        return Mutation.put(key, DirectStore.text("1"), LeaseRule.fixed(Duration.ofHours(hours)));
    }

    @Test
    void anInterruptedImportIsUnknownAndCanBeRepeated() throws IOException {
        from.fill("map", PLAIN, 600, "2");
        backUp(source);
        Action action = offer("overwrite", "map");
        SyncBackend failing = InterceptedBackend.before(target, "commit", "map", earlier -> {
            if (earlier == 1) {
                throw new RejectedException("the quota is reached");
            }
        });

        assertThatThrownBy(() -> imports(failing).perform(action)).isInstanceOf(OutcomeUnknownException.class);
        imports(target).perform(action);

        assertThat(to.entries("map")).hasSize(600);
        assertThat(to.head("map").revision()).isEqualTo(600);
    }

    @Test
    void unsuitableRequestsWriteNothing() throws IOException {
        from.fill("typed", PLAIN, 300, "2");
        from.write("typed", put("z", "{}"));
        from.write("config:shop", put("a", "1"));
        backUp(source);
        Action typed = offer("add-missing", "typed");
        ResourceKind imports = imports(target);

        assertThatThrownBy(() -> imports.perform(typed)).hasMessageContaining("'z' of the backup is no java.lang.Long");
        assertThatThrownBy(() -> imports.perform(
                        new Action("imports", ID, "overwrite", "config:shop", typed.expected(), Map.of())))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(imports.find(file.toString(), ResourceQuery.defaults()))
                .as("a path instead of a name")
                .isEmpty();
        backUp(source);
        assertThatThrownBy(() -> imports(target).perform(typed)).isInstanceOf(StaleActionException.class);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100));
        assertThatThrownBy(() -> imports.perform(typed)).isInstanceOf(RejectedException.class);
        assertThat(to.topics()).isEmpty();
    }

    @Test
    void theBackupOfAnotherApplicationNeedsItsName() throws IOException {
        from.write("state", put("", "1"));
        backups(source).withOrigin(new BackupOrigin("billing", "live")).backUp(file);

        assertThatThrownBy(() -> perform("add-missing", "state")).hasMessageContaining("application 'billing'");
        imports(target).perform(offer("add-missing", "state").withArgument("application", "billing"));

        assertThat(values("state")).containsExactly("=1");
    }

    @Test
    void filesOfAnyNameAreListed() throws IOException {
        backups(source).backUp(file.resolveSibling("monday"));

        assertThat(imports(target).list(ResourceQuery.defaults()).resources())
                .extracting(Resource::id)
                .containsExactly("monday");
    }
}
