package io.distsync.boot.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@FullBuildTest
class EvictionCrashTest {

    @Test
    @DisplayName(
            "N22: another node drops the old value after the writer was killed between its commit and its eviction")
    void evictionSurvivesTheDeathOfItsNode() throws Exception {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, EvictingApplication.TABLE + "; INSERT INTO price VALUES ('tea', 1)");
        try (EvictingApplication.Reader reader = new EvictingApplication.Reader(server.dataSource(database))) {
            assertThat(reader.price("tea")).isEqualTo(1);
            server.execute(database, "UPDATE price SET cents = 3");
            assertThat(reader.price("tea")).as("the cached price").isEqualTo(1);

            Process writer = launch(server.url(database));
            try {
                assertThat(writer.inputReader(StandardCharsets.UTF_8)
                                .lines()
                                .anyMatch(EvictingApplication.COMMITTED::equals))
                        .isTrue();
            } finally {
                writer.destroyForcibly().waitFor();
            }

            eventually().untilAsserted(() -> {
                assertThat(reader.price("tea")).isEqualTo(2);
                assertThat(server.query(database, "SELECT count(*) FROM sync_eviction"))
                        .isEqualTo("0");
            });
        }
    }

    private static Process launch(String url) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(128));
        command.addAll(List.of(EvictingApplication.class.getName(), url));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return builder.start();
    }
}
