package io.distsync.backup;

import static io.distsync.admin.KindUnderTest.column;
import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.KindUnderTest;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.internal.TopicInventory;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Brings values back while the application writes between each read of an action and its commit. */
@SlowTest
class LiveRecoveryTest extends BackupTestBase {

    private static final String ID = "store.backup";

    enum Source {
        LOG,
        BACKUP
    }

    private Version saved = Version.ABSENT;

    private KindUnderTest imports(SyncBackend backend) {
        return new KindUnderTest(backups(backend).inventory(file.resolveSibling(""), name -> Optional.empty()));
    }

    private SyncService service(SyncBackend backend) {
        return SyncService.builder(backend).build();
    }

    private void saveAndDelete(String value) throws IOException {
        to.write("map", put("a", value));
        saved = to.head("map");
        backUp(target);
        to.write("map", Mutation.delete("a"));
    }

    private void force(Source origin, IntConsumer beforeEachCommit) {
        SyncBackend busy = InterceptedBackend.before(target, "commit", "map", beforeEachCommit);
        if (origin == Source.BACKUP) {
            imports(busy).perform(ID, "force-overwrite");
            return;
        }
        try (SyncService service = service(busy)) {
            TopicInventory.of(service).perform(forcedReversal("any"));
        }
    }

    private Action forcedReversal(String expected) {
        return new Action("topics", "map", "force-revert", "a", expected, Map.of("version", saved.toString()));
    }

    @ParameterizedTest
    @EnumSource
    void forceWinsAgainstAWriterThatNeverPauses(Source origin) throws IOException {
        saveAndDelete("true");
        to.fence("map", "writer", new Version(7, 1, 0));

        force(origin, earlier -> to.write("map", put("a", "false")));

        assertThat(values("map")).containsExactly("a=true");
        assertThat(to.fence("map", "writer", new Version(6, 1, 0))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void forceRaisesACounterThatIsStillLower(Source origin) throws IOException {
        saveAndDelete("50");

        force(origin, earlier -> to.write("map", Mutation.add(earlier < 5 ? "a" : "b", 1)));

        assertThat(values("map")).containsExactly("a=50", "b=1");
    }

    @ParameterizedTest
    @EnumSource
    void forceKeepsACounterThatOvertakesTheSavedValue(Source origin) throws IOException {
        saveAndDelete("5");

        assertThatThrownBy(() -> force(origin, earlier -> to.write("map", Mutation.add("a", 2))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("may be a counter");

        assertThat(values("map")).containsExactly("a=6");
    }

    @ParameterizedTest
    @EnumSource
    void forceReplacesNoCounterWithAnotherKindOfValue(Source origin) throws IOException {
        saveAndDelete("1.5");

        assertThatThrownBy(() -> force(origin, earlier -> to.write("map", Mutation.add("a", 2))))
                .hasMessageContaining("may be a counter");

        assertThat(values("map")).containsExactly("a=2");
    }

    @ParameterizedTest
    @EnumSource
    void forceIsNotAppliedToACounterThatNeverRests(Source origin) throws IOException {
        saveAndDelete("5000");

        assertThatThrownBy(() -> force(origin, earlier -> to.write("map", Mutation.add("a", 1))))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("keep changing");
    }

    @Test
    void forcedReversalRefusesAVersionThatItWouldIgnore() throws IOException {
        saveAndDelete("true");
        try (SyncService service = service(target)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> TopicInventory.of(service).perform(forcedReversal("absent")))
                    .withMessageContaining("'any'");
        }
    }

    @Test
    void importRaisesCountersOfWhichOneIsAlwaysChanging() throws IOException {
        from.write("map", put("0", "5000"), put("1", "5000"), put("2", "5000"));
        backUp(source);

        imports(InterceptedBackend.before(
                        target, "commit", "map", earlier -> to.write("map", Mutation.add("" + earlier % 3, 0))))
                .perform(ID, "raise-counters");

        assertThat(values("map")).containsExactly("0=5000", "1=5000", "2=5000");
    }

    @Test
    void forcedImportWhoseReplyIsLostDoesNotOverwriteTwice() throws IOException {
        saveAndDelete("true");
        to.write("map", put("a", "false"));
        AtomicBoolean isLost = new AtomicBoolean();
        SyncBackend losing = new InterceptedBackend(target, (operation, topic, request) -> {
            var reply = request.get();
            if (!operation.equals("commit") || isLost.getAndSet(true)) {
                return reply;
            }
            time.advance(Duration.ofDays(1));
            for (int i = 0; i < 3_000; i++) {
                to.write("map", put("a", "[]"));
            }
            return CompletableFuture.failedFuture(new OutcomeUnknownException("the reply is lost"));
        });

        assertThatThrownBy(() -> imports(losing).perform(ID, "force-overwrite"))
                .isInstanceOf(OutcomeUnknownException.class);

        assertThat(values("map")).containsExactly("a=[]");
    }

    @Test
    @DisplayName("K19: a saved topic shows what an import would write, under the rules for values")
    void savedValuesAreShownBesideThePresentOnes() throws IOException {
        from.write("map", put("a", "secret"), put("b", "1"), put("c", "2"));
        from.write("map", Mutation.put("d", DirectStore.text("1"), LeaseRule.fixed(Duration.ofHours(1))));
        from.write("config:shop", put("a", "secret"));
        backUp(source);
        time.advance(Duration.ofHours(2));
        to.write("map", put("a", "new secret"), put("b", "1"));
        KindUnderTest imports = imports(target);

        Resource topic = imports.withValues(ID + "/map");

        assertThat(column(topic, "items", "value")).containsExactly("secret", "1", "2");
        assertThat(column(topic, "items", "storedValue")).containsExactly("new secret", "1", null);
        assertThat(column(topic, "items", "status")).containsExactly("differs", "same", "missing");
        assertThat(imports.get(ID + "/map").toString()).doesNotContain("secret");
        assertThat(imports.kind()
                        .find(ID + "/config:shop", ResourceQuery.defaults().withValues()))
                .isEmpty();
        String expected = imports.perform(ID + "/map", "overwrite").expected();
        assertThat(column(imports.get(ID + "/map"), "items", "status")).containsOnly("same");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> imports.kind()
                        .perform(new Action("imports", ID + "/other", "overwrite", "map", expected, Map.of())));
    }

    @Test
    void pagesOfASavedTopicHaveEachEntryOnce() throws IOException {
        from.fill("map", PLAIN, 600, "2");
        for (String key : List.of("", "x", "y", "z", "zz")) {
            from.write("map", put(key, "x".repeat(400_000)));
        }
        backUp(source);
        KindUnderTest imports = imports(source);
        List<Object> keys = new ArrayList<>();
        ResourceQuery query = ResourceQuery.defaults().withValues().withLimit(ResourceQuery.MAX_LIMIT);

        do {
            Resource page = imports.kind().find(ID + "/map", query).orElseThrow();
            assertThat(column(page, "items", "status")).containsOnly("same");
            assertThat(page.toString()).hasSizeLessThan(100_000);
            keys.addAll(column(page, "items", "key"));
            query = query.withCursor((String) page.details().get("next"));
        } while (query.cursor() != null);

        assertThat(keys).hasSize(605).doesNotHaveDuplicates();
    }

    @Test
    void olderChangesEndAtATrimAndHideTheValuesOfRecipes() {
        to.fill("config:shop", PLAIN, 30, "secret");
        try (SyncService service = service(target)) {
            KindUnderTest topics = new KindUnderTest(TopicInventory.of(service));
            ResourceQuery older = ResourceQuery.defaults().withValues().withCursor((String)
                    topics.get("config:shop").details().get("olderChanges"));

            Resource page = topics.kind().find("config:shop", older).orElseThrow();
            assertThat(column(page, "changes", "key")).hasSize(10);
            assertThat(page.toString()).doesNotContain("secret");
            assertThat(page.actions()).isEmpty();

            time.advance(Duration.ofDays(1));
            to.fill("config:shop", PLAIN, 3_000, "1");
            assertThat(topics.kind().find("config:shop", older).orElseThrow().details())
                    .containsEntry("changes", List.of())
                    .doesNotContainKey("olderChanges");
        }
    }

    @Test
    void middleOfAHugeLogIsRefusedInsteadOfShownAsEmpty() {
        to.fill("map", PERMANENT, 103_000, "1");
        try (SyncService service = service(target)) {
            assertThatThrownBy(() -> TopicInventory.of(service)
                            .find("map", ResourceQuery.defaults().withCursor("before-101000")))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("out of reach");
        }
    }
}
