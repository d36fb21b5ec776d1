package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.boot.RecordedApi;
import io.distsync.boot.docs.ReferencePages;
import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the module with its recorded API, its sections of the reference and its hints for native images. */
class JdbcPublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        RecordedApi.verify("sync-jdbc", JdbcSyncBackend.class);
    }

    /** A type of the driver or of a pool in a signature would tie users to it. */
    @Test
    void noSignatureExposesTheDriverOrThePool() {
        assertThat(Repository.read("api/sync-jdbc.txt"))
                .contains("JdbcSyncBackend")
                .doesNotContain("org.postgresql", "com.zaxxer");
    }

    @Test
    void everyPropertyIsListedWithItsDefault() {
        ReferencePages.verifyMode("jdbc", JdbcSyncBackend.class);
    }

    @Test
    void nativeImageContainsTheScript() throws IOException {
        String glob = metadata("native-image/io.distsync/sync-jdbc/reachability-metadata.json")
                .at("/resources/0/glob")
                .asString();

        assertThat(new ClassPathResource(glob).getContentAsString(StandardCharsets.UTF_8))
                .isEqualTo(PostgresScript.text());
    }

    /** Reads the file of this module, because the starter has files with the same names. */
    private static JsonNode metadata(String name) {
        return JsonMapper.shared().readTree(Repository.read("sync-jdbc/target/classes/META-INF/" + name));
    }
}
