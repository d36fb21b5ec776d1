package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Stores the containers that Spring hands to applications. */
class SpringValuesTest {

    record Report(Map<String, @Nullable Object> row) {}

    @Test
    void rowOfAJdbcTemplateIsStoredAsAPlainMap() {
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:"));
        Report report = new Report(jdbc.queryForMap("SELECT 'tea' AS item, 5 AS cents"));

        try (SyncService service = SyncService.local()) {
            SyncMap<Report> reports = service.map(Topic.of("reports", Report.class));
            reports.put("put", report);
            reports.asMap().put("viewed", report);

            assertThat(reports.asMap().values()).hasSize(2).containsOnly(new Report(Map.of("ITEM", "tea", "CENTS", 5)));
        }
    }
}
