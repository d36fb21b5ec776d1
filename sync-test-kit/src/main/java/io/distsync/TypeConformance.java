package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.SERIALIZES;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests nodes that have different versions of a type, and types that cannot be stored. */
abstract class TypeConformance {

    abstract Nodes nodes();

    private String name() {
        return nodes().counters().name();
    }

    @Test
    @DisplayName("API: an update keeps properties that only newer versions of the type have")
    @Needs(SERIALIZES)
    @Representative
    void unknownPropertiesSurvive() {
        String name = name();
        Topic<OldSettings> before = Topic.of(name, OldSettings.class).withInitial(() -> new OldSettings(0, null));
        Topic<Settings> after = Topic.of(name, Settings.class);
        SyncService old = nodes().open();
        SyncService current = nodes().open();
        Settings written = new Settings(1, "eu", new Owner("a", "a@example.org"));
        current.send(after, written);

        UnaryOperator<OldSettings> raise = settings -> new OldSettings(settings.limit() + 1, settings.owner());
        Versioned<OldSettings> second = old.optimisticUpdate(before, raise);
        assertThat(current.fetchLatest(after).orElseThrow().value())
                .isEqualTo(new Settings(2, written.region(), written.owner()));

        old.compareAndSet(before, second.version(), new OldSettings(3, new OldOwner("b")));
        assertThat(current.fetchLatest(after).orElseThrow().value())
                .isEqualTo(new Settings(3, "eu", new Owner("b", "a@example.org")));

        old.fencedUpdate(before, "fence", new Version(1, 1, 0), raise);
        assertThat(current.fetchLatest(after).orElseThrow().value().region()).isEqualTo("eu");

        old.send(before, new OldSettings(9, null));
        assertThat(current.fetchLatest(after).orElseThrow().value().region()).isNull();
    }

    @Test
    @DisplayName("API: compareAndSet keeps unknown properties on a node that has not read the value")
    @Needs(SERIALIZES)
    void compareAndSetKeepsUnknownPropertiesWithoutARead() {
        String name = name();
        SyncService current = nodes().open();
        Topic<Settings> after = Topic.of(name, Settings.class);
        Topic<OldSettings> before = Topic.of(name, OldSettings.class);
        Version state = current.send(after, new Settings(1, "eu", null)).version();
        Version entry =
                current.map(after).put("key", new Settings(1, "us", null)).version();

        nodes().open().compareAndSet(before, state, new OldSettings(2, null));
        nodes().open().map(before).compareAndSet("key", entry, new OldSettings(3, null));

        assertThat(current.fetchLatest(after).orElseThrow().value()).isEqualTo(new Settings(2, "eu", null));
        assertThat(current.map(after).get("key").orElseThrow().value()).isEqualTo(new Settings(3, "us", null));
    }

    @Test
    @DisplayName("API: every update of a renamed property is read back")
    @Needs(SERIALIZES)
    void updatesOfARenamedPropertyAreReadBack() {
        String name = name();
        nodes().open().send(Topic.of(name, Settings.class), new Settings(5, "eu", null));
        Topic<Renamed> topic = Topic.of(name, Renamed.class);
        for (int expected = 6; expected <= 8; expected++) {
            assertThat(nodes().open()
                            .optimisticUpdate(topic, value -> new Renamed(value.maximum() + 1))
                            .value())
                    .isEqualTo(new Renamed(expected));
        }
        assertThat(nodes().open().fetchLatest(topic).orElseThrow().value()).isEqualTo(new Renamed(8));
    }

    @Test
    @DisplayName("API: an update that would remove unknown properties from an object in a list is not applied")
    @Needs(SERIALIZES)
    void updateThatWouldDropUnknownPropertiesFails() {
        String name = name();
        SyncService old = nodes().open();
        SyncService current = nodes().open();
        Topic<Owners> after = Topic.of(name, Owners.class);
        Versioned<Owners> written = current.send(after, new Owners(List.of(new Owner("a", "a@example.org"))));
        assertThatThrownBy(() -> old.optimisticUpdate(
                        Topic.of(name, OldOwners.class), owners -> new OldOwners(List.of(new OldOwner("b")))))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("owners[0].mail");
        assertThat(current.fetchLatest(after)).contains(written);
    }

    @Test
    @DisplayName("API: a property that was added to a type takes its value from the initial value")
    @Needs(SERIALIZES)
    void addedPropertyComesFromTheInitialValue() {
        String name = name();
        nodes().open().send(Topic.of(name, OldSettings.class), new OldSettings(5, null));
        Topic<Settings> after = Topic.of(name, Settings.class).withInitial(() -> new Settings(1, "eu", null));
        SyncService node = nodes().open();
        assertThat(node.fetchLatest(after).orElseThrow().value()).isEqualTo(new Settings(5, "eu", null));
        try (DistributedSync<Settings> handle = node.sync(after)) {
            eventually().untilAsserted(() -> assertThat(handle.get()).isEqualTo(new Settings(5, "eu", null)));
        }
    }

    @Test
    @DisplayName("API: another node reads an equal value, including its time zone")
    void zonedDateTimeRoundTrips() {
        Topic<Opening> topic = Topic.of(name(), Opening.class);
        Opening opening = new Opening(ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("Europe/Berlin")));
        nodes().open().send(topic, opening);
        assertThat(nodes().open().fetchLatest(topic).orElseThrow().value().equals(opening))
                .isTrue();
    }

    @Test
    @DisplayName("API: a value that could not be read back is not written")
    @Needs(SERIALIZES)
    void unreadableValueIsNotWritten() {
        Topic<Job> topic = Topic.of(name(), Job.class);
        SyncService node = nodes().open();
        Versioned<Job> first = node.send(topic, new Job("1", null));
        assertThatThrownBy(() -> node.send(topic, new Job("2", new Running("me"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(Job.class.getName());
        assertThatThrownBy(() -> node.map(topic).commit(commit -> commit.put("", new Job("2", new Running("me")))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(nodes().open().fetchLatest(topic)).contains(first);
    }

    record Renamed(@JsonAlias("limit") int maximum) {}

    record OldOwner(String name) {}

    record Owner(String name, String mail) {}

    record OldSettings(int limit, @Nullable OldOwner owner) {}

    record Settings(
            int limit, @Nullable String region, @Nullable Owner owner) {}

    record OldOwners(List<OldOwner> owners) {}

    record Owners(List<Owner> owners) {}

    record Opening(ZonedDateTime at) {}

    sealed interface Step permits Running {}

    record Running(String by) implements Step {}

    record Job(String id, @Nullable Step step) {}
}
