package io.distsync.boot.docs;

import io.distsync.boot.RecordedApi;
import io.distsync.testsupport.docs.Repository;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Generates docs/reference/properties.md from the configuration metadata. */
class PropertiesPageTest {

    private static final String GENERAL = "General";
    private static final String ACTUATOR = "Actuator";

    /** A prefix with fewer properties is listed under {@link #GENERAL}. */
    private static final int SMALLEST_SECTION = 3;

    @Test
    void everyPropertyIsListedWithItsDefault() {
        List<JsonNode> properties = RecordedApi.properties("sync-spring-boot-starter");
        Map<String, Long> sizes =
                properties.stream().collect(Collectors.groupingBy(PropertiesPageTest::prefix, Collectors.counting()));
        Map<String, List<JsonNode>> sections =
                new TreeMap<>(Comparator.comparing((String name) -> !name.equals(GENERAL))
                        .thenComparing(ACTUATOR::equals)
                        .thenComparing(Comparator.naturalOrder()));
        for (JsonNode property : properties) {
            String prefix = prefix(property);
            sections.computeIfAbsent(sizes.get(prefix) < SMALLEST_SECTION ? GENERAL : prefix, name -> new ArrayList<>())
                    .add(property);
        }
        Repository.compare(
                "docs/reference/properties.md",
                "properties",
                sections.entrySet().stream()
                        .map(section -> ReferencePages.properties(section.getKey(), section.getValue()))
                        .collect(Collectors.joining()));
    }

    private static String prefix(JsonNode property) {
        String[] name = property.get("name").asString().split("\\.", -1);
        if (name[0].equals("management")) {
            return ACTUATOR;
        }
        return name.length == 2 ? GENERAL : "sync." + name[1];
    }
}
