package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the module with its recorded API, its section of the properties page and its hints for native images. */
class JdbcPublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        PublicApi api = PublicApi.ofModule(JdbcSyncBackend.class);
        properties()
                .forEach(property -> api.add("property " + property.get("name").asString() + " "
                        + property.get("type").asString()));

        ApiFile.of("sync-jdbc").verify(api);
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
        StringBuilder section =
                new StringBuilder("\n## sync.jdbc\n\n| Property | Default | Meaning |\n|---|---|---|\n");
        for (JsonNode property : properties()) {
            String value = property.path("defaultValue").asString("");
            String description = property.path("description").asString("");
            assertThat(description).matches("[A-Z].*\\.");
            section.append("| `%s` | %s | %s |\n"
                    .formatted(property.get("name").asString(), value.isEmpty() ? "" : "`" + value + "`", description));
        }
        Repository.compare("docs/reference/properties.md", "properties of sync-jdbc", section.toString());
    }

    @Test
    void nativeImageContainsTheScript() throws IOException {
        String glob = metadata("native-image/io.distsync/sync-jdbc/reachability-metadata.json")
                .at("/resources/0/glob")
                .asString();

        assertThat(new ClassPathResource(glob).getContentAsString(StandardCharsets.UTF_8))
                .isEqualTo(PostgresScript.text());
    }

    private static List<JsonNode> properties() {
        return metadata("spring-configuration-metadata.json")
                .get("properties")
                .valueStream()
                .sorted(Comparator.comparing(property -> property.get("name").asString()))
                .toList();
    }

    /** Reads the file of this module, because the starter has files with the same names. */
    private static JsonNode metadata(String name) {
        return JsonMapper.shared().readTree(Repository.read("sync-jdbc/target/classes/META-INF/" + name));
    }
}
