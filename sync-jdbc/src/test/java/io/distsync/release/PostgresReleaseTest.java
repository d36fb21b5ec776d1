package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions;
import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.version.Version;
import org.junit.jupiter.api.Test;

/** Runs the release compatibility suite on a database that the published release has created. */
class PostgresReleaseTest extends ReleaseConformance {

    PostgresReleaseTest() {
        super(PostgresStore.EMPTY);
    }

    @Test
    void publishedNodeRunsTheBackendOfItsRelease() {
        assertThat(published.libraries(JdbcSyncBackend.class.getName()))
                .singleElement()
                .asString()
                .contains(release.location(Library.JDBC).toString());
    }

    /** In PostgreSQL, the log is the request memory, so it has no generations to rotate. */
    @Test
    @Override
    void retryIsRecognisedAfterCommitsOfOtherNode() {
        TopicOptions options = TopicOptions.defaults();
        current.increment("repeated", 1);
        Version known = current.head("repeated");
        Version first = published.commit("repeated", 1, known, 1, options);
        Version second = current.commit("repeated", 1, known, 1, options);
        published.commit("repeated", 2, second, 1, options);

        assertThat(published.commit("repeated", 1, known, 1, options)).isEqualTo(first);
        assertThat(current.commit("repeated", 1, known, 1, options)).isEqualTo(second);
        assertThat(current.stored("repeated")).containsEntry("total", "3");
    }
}
