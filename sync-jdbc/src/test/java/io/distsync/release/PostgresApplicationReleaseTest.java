package io.distsync.release;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the release compatibility suite of event stores, shards, configuration and caches in PostgreSQL mode. */
@FullBuildTest
@Lacks(SHARED_CACHE_LEVEL)
class PostgresApplicationReleaseTest extends ApplicationReleaseConformance {

    PostgresApplicationReleaseTest() {
        super(PostgresStore.EMPTY);
    }

    @ParameterizedTest
    @MethodSource("directions")
    void evictionsReachTheMemoryOfOtherNode(Node writer, Node reader, String caches) {
        reader.loadCaches(caches, 1);
        assertThat(reader.cached(caches)).isNotEmpty();

        writer.evictCaches(caches);

        eventually().untilAsserted(() -> assertThat(reader.cached(caches)).isEmpty());
    }
}
