package io.distsync.admin.internal;

import static io.distsync.admin.KindUnderTest.column;
import static io.distsync.admin.KindUnderTest.verbs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.KindUnderTest;
import io.distsync.admin.Resource;
import io.distsync.admin.SyncAdmin;
import io.distsync.backend.SyncBackend;
import java.time.DayOfWeek;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The offers and messages of the editor, which do not depend on the store. */
class TopicEditorTest {

    record Limit(int requests, DayOfWeek day) {

        Limit {
            if (requests < 0) {
                throw new IllegalArgumentException("negative: " + requests);
            }
        }
    }

    private static final Topic<Limit> TOPIC = Topic.of("limit", Limit.class);
    private static final Limit LIMIT = new Limit(1, DayOfWeek.MONDAY);

    private final SyncService service = SyncService.local();
    private final KindUnderTest topics = new KindUnderTest(TopicInventory.of(service));

    @AfterEach
    void close() {
        service.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "MONDAY" | "many"     | the value has a wrong type or format in property 'requests', on line 4; 'requests' has the type int
            "MONDAY" | [1]        | the value has a wrong type or format in property 'requests', on line 4; 'requests' has the type int
            "MONDAY" | 3000000000 | the value has a number that is out of range in property 'requests', on line 4; 'requests' has the type int
            "SOON"   | 1          | the value has an unknown constant in property 'day', on line 3; 'day' has the type DayOfWeek
            "MONDAY" | -1         | the value has content that its constructor rejects
            """)
    @DisplayName("O49: a refused edit names the cause, the property and the line of the request")
    void refusalNamesTheCause(String day, String requests, String message) {
        service.send(TOPIC, LIMIT);
        Action edit = topics.offered("limit", "edit")
                .withArgument("value", "\n{\n  \"day\": " + day + ",\n  \"requests\": " + requests + "\n}");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> topics.kind().perform(edit))
                .withMessage(message);
    }

    record Noted(long counter, String note) {

        Noted {
            Objects.requireNonNull(note);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"counter\": 1}", "{\"counter\": 1, \"note\": 5}"})
    @DisplayName("O49: a refused edit names a missing or converted property and its type")
    void refusalNamesTheType(String value) {
        service.send(Topic.of("noted", Noted.class), new Noted(0, ""));
        Action edit = topics.offered("noted", "edit").withArgument("value", value);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> topics.kind().perform(edit))
                .withMessageEndingWith("; 'note' has the type String");
    }

    @Test
    void reasonOfWhiteSpaceIsRefused() {
        service.send(TOPIC, LIMIT);
        SyncAdmin admin = SyncAdmin.create(service, List.of(topics.kind()));
        Action edit = topics.offered("limit", "edit").withArgument("value", "{\"requests\": 2, \"day\": \"MONDAY\"}");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin.perform(edit, "olga", "  "))
                .withMessageContaining("reason");

        assertThat(service.fetchLatest(TOPIC).orElseThrow().value()).isEqualTo(LIMIT);
    }

    @Test
    void uncheckedValueIsStoredWithoutItsIndentation() {
        service.send(TOPIC, LIMIT);
        SyncBackend store = service.backend();
        try (SyncService stranger = SyncService.using(store)) {
            KindUnderTest unchecked = new KindUnderTest(TopicInventory.of(stranger));
            String value = "{\r\n\t\"a b\": [\"ä\\\" \\\\\", 1.10, 9007199254740993]\n}";

            unchecked.kind().perform(unchecked.offered("limit", "edit").withArgument("value", value));

            assertThat(column(unchecked.withValues("limit"), "items", "value"))
                    .containsExactly("{\"a b\":[\"ä\\\" \\\\\",1.10,9007199254740993]}");
        }
    }

    @Test
    @DisplayName("O43: a state offers no entry, also after its deletion")
    void stateOffersNoEntry() {
        service.send(TOPIC, LIMIT);
        assertThat(verbs(topics.get("limit"))).doesNotContain("create", "set");

        topics.perform("limit", "delete");
        assertThat(verbs(topics.get("limit"))).contains("set").doesNotContain("create");
    }

    @Test
    @DisplayName("O43: a map offers no state, also after the deletion of its last entry")
    void mapOffersNoState() {
        SyncMap<Limit> map = service.map(TOPIC);
        map.put("a", LIMIT);
        assertThat(verbs(topics.get("limit"))).contains("create").doesNotContain("set");

        map.remove("a");
        assertThat(verbs(topics.get("limit"))).contains("create").doesNotContain("set");
    }

    @Test
    void unwrittenTopicOffersBothWithTheirConditions() {
        service.map(TOPIC);

        assertThat(topics.get("limit").actions())
                .extracting(Resource.Offer::warning)
                .satisfiesExactly(
                        set -> assertThat(set).contains("only if it uses the topic as a state"),
                        create -> assertThat(create).contains("only if it uses the topic as a map"));
    }
}
