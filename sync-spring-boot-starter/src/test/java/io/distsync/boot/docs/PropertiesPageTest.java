package io.distsync.boot.docs;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Generates docs/reference/properties.md from the configuration metadata. */
class PropertiesPageTest {

    private static final String GENERAL = "General";
    private static final String ACTUATOR = "Actuator";

    /** A prefix with fewer properties is listed under {@link #GENERAL}. */
    private static final int SMALLEST_SECTION = 3;

    @Test
    void everyPropertyIsListedWithItsDefault() throws IOException {
        List<JsonNode> properties = properties();
        Map<String, Long> sizes =
                properties.stream().collect(Collectors.groupingBy(PropertiesPageTest::prefix, Collectors.counting()));
        Map<String, StringBuilder> sections = new TreeMap<>(Comparator.comparing((String name) -> !name.equals(GENERAL))
                .thenComparing(ACTUATOR::equals)
                .thenComparing(Comparator.naturalOrder()));
        for (JsonNode property : properties) {
            String prefix = prefix(property);
            sections.computeIfAbsent(
                            sizes.get(prefix) < SMALLEST_SECTION ? GENERAL : prefix,
                            name -> new StringBuilder(
                                    "\n## " + name + "\n\n| Property | Default | Meaning |\n|---|---|---|\n"))
                    .append(row(property));
        }
        Repository.compare("docs/reference/properties.md", "properties", String.join("", sections.values()));
    }

    private static String prefix(JsonNode property) {
        String[] name = property.get("name").asString().split("\\.", -1);
        if (name[0].equals("management")) {
            return ACTUATOR;
        }
        return name.length == 2 ? GENERAL : "sync." + name[1];
    }

    private static String row(JsonNode property) {
        String value = property.path("defaultValue").asString("");
        return "| `%s` | %s | %s |\n"
                .formatted(
                        property.get("name").asString(),
                        value.isEmpty() ? "" : "`" + value + "`",
                        property.get("description").asString());
    }

    private static List<JsonNode> properties() throws IOException {
        try (InputStream in =
                SyncProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            return JsonMapper.shared()
                    .readTree(in)
                    .get("properties")
                    .valueStream()
                    .sorted(Comparator.comparing(
                            property -> property.get("name").asString()))
                    .toList();
        }
    }
}
