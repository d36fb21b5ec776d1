package io.distsync.release;

import static io.distsync.release.ApplicationReleaseConformance.assertNewer;
import static io.distsync.release.ApplicationReleaseConformance.awaitOwners;
import static io.distsync.release.ApplicationReleaseConformance.awaitShards;
import static io.distsync.release.ApplicationReleaseConformance.owners;
import static io.distsync.release.KilledApplication.COMMANDS;
import static io.distsync.release.ShardCommands.SHARDS;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.release.EventCommands.Event;
import io.distsync.release.EventCommands.Loaded;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Continues {@link TopicDataConformance} for event stores, shards, configuration and caches, which 0.1.0 lacks. */
abstract class ApplicationDataConformance extends KilledWriter<KilledApplication> {

    /** Outlasts the tests. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    ApplicationDataConformance(Store.Kind mode) {
        super(mode);
    }

    @Override
    KilledApplication storeData(Release release, Node writer) {
        return KilledApplication.of(release, writer);
    }

    @Test
    void eventsAreReadCompletelyAndTheirStreamsContinue() {
        String store = killed.name("streams");
        assertThat(node.allEvents(store))
                .hasSizeGreaterThan(250)
                .startsWith(killed.events().toArray(Event[]::new));

        killed.events().stream().collect(groupingBy(Event::stream)).forEach((stream, events) -> {
            assertThat(node.streamEvents(store, stream)).isEqualTo(events);
            if (!stream.equals("account")) { // another case loads this aggregate
                long version = events.get(events.size() - 1).number();
                assertThat(node.appendEvents(store, stream, version - 1, 1)).isFalse();
                assertThat(node.appendEvents(store, stream, version, 1)).isTrue();
                assertThat(node.streamEvents(store, stream)).hasSize(events.size() + 1);
            }
        });
    }

    @Test
    void eventIdsAndCommandIdsAreRemembered() {
        String store = killed.name("streams");
        Version repeated = node.appendOnce(store, "payments", "payment 1", 17);

        assertThat(killed.events())
                .filteredOn(event -> event.stream().equals("payments"))
                .extracting(Event::position)
                .containsExactly(repeated);
        assertThat(node.handle(store, "account", "command 1", 10)).isTrue();
    }

    @Test
    void aggregateIsLoadedFromItsSnapshot() {
        Loaded expected = new Loaded(10L * COMMANDS, COMMANDS, 2);

        assertThat(node.load(killed.name("streams"), "account")).isEqualTo(expected);
        assertThat(node.load(killed.name("trimmed"), "account")).isEqualTo(expected);
        assertThat(node.allEvents(killed.name("trimmed"))).hasSize(2).isEqualTo(killed.retained());
    }

    @Test
    void projectionContinuesFromItsCheckpoint() {
        String store = killed.name("projected");
        assertThat(node.projected(store)).isEqualTo(Map.of("a", 3L, "b", 5L));

        Version appended = node.appendOnce(store, "b", "appended", 2);
        node.startProjection(store, LEASE);

        eventually().until(() -> node.progress(store).checkpoint(), appended::equals);
        assertThat(node.projected(store)).isEqualTo(Map.of("a", 3L, "b", 7L));
        assertThat(node.projectedHere(store)).containsExactly(appended);
        assertThat(node.progress(store))
                .usingRecursiveComparison()
                .comparingOnlyFields("generation", "parked")
                .isEqualTo(killed.progress());
    }

    @Test
    void shardsMoveWhenTheOwnersLeaseExpires() {
        String held = killed.name("held");
        node.joinGroup(held, LEASE);
        node.joinGroup(killed.name("lost"), LEASE);

        assertNewer(awaitShards(node, killed.name("lost"), SHARDS), killed.lostShards());
        assertThat(node.runningShards(held)).isEmpty();
        awaitOwners(node, held, owners(killed.release().name(), killed.heldShards()));
    }

    @Test
    void configurationKeepsItsHistory() {
        String application = killed.name("shop");
        assertThat(node.revisions(application, "prod")).hasSize(2).isEqualTo(killed.revisions());

        assertThat(node.rollBack(application, "prod", 2, 1)).isTrue();
        assertThat(node.liveValues(application, "prod"))
                .hasSize(3)
                .isEqualTo(killed.revisions().get(1).values());
    }

    @Test
    @Needs(SHARED_CACHE_LEVEL)
    void cachedValuesAreHits() {
        assertThat(node.cached(killed.name("loaded"))).isNotEmpty().isEqualTo(killed.cached());
    }
}
