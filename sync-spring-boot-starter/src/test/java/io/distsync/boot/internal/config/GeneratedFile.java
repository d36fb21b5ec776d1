package io.distsync.boot.internal.config;

import io.distsync.testsupport.random.RandomValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.json.JsonMapper;

/** Generates the files of a {@link Shops.Shop}. */
final class GeneratedFile {

    private final RandomValues random;
    private final List<String> mapKeys;

    GeneratedFile(RandomValues random, List<String> mapKeys) {
        this.random = random;
        this.mapKeys = mapKeys;
    }

    String yaml() {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(random.of(DumperOptions.FlowStyle.class));
        options.setDefaultScalarStyle(DumperOptions.ScalarStyle.PLAIN);
        options.setExplicitStart(random.of(true, false));
        return new Yaml(options).dumpAll(documents().iterator()) + random.of("", "---\n");
    }

    String json() {
        return JsonMapper.shared().writeValueAsString(document());
    }

    String properties() {
        return documents().stream()
                .map(document -> lines("", document))
                .collect(Collectors.joining(random.of("#---\n", "!--- \n\n", "# a\n\n#---\n")));
    }

    /** Spring Boot reads the separator of this file as a comment. */
    String propertiesWithCommentedSeparator() {
        return lines("", document()) + random.of("# a\n#---\n", "#---\n\n! a\n", " #---\n") + lines("", document());
    }

    private List<Map<String, Object>> documents() {
        return random.list(1, 3, this::document);
    }

    private Map<String, Object> document() {
        Map<String, Object> shop = new LinkedHashMap<>();
        shop.put(random.of("display-name", "displayName", "display_name"), text());
        sometimes(shop, "hosts", this::texts);
        sometimes(shop, "routes", () -> random.list(0, 3, this::route));
        sometimes(shop, "labels", () -> random.map(3, this::mapKey, this::text));
        sometimes(shop, "messages", () -> random.map(3, () -> random.of(1, 2, 404), this::text));
        sometimes(shop, "regions", () -> random.map(2, this::mapKey, this::route));
        sometimes(shop, "groups", () -> random.map(2, this::mapKey, this::texts));
        return Map.of("shop", shop);
    }

    private Map<String, Object> route() {
        Map<String, Object> route = new LinkedHashMap<>(Map.of("path", text()));
        sometimes(route, "tags", this::texts);
        return route;
    }

    private void sometimes(Map<String, Object> parent, String name, Supplier<Object> value) {
        if (random.below(2) == 0) {
            parent.put(name, value.get());
        }
    }

    private Object texts() {
        return random.below(5) == 0 ? "x,y" : random.list(0, 3, this::text);
    }

    private String mapKey() {
        return mapKeys.get(random.below(mapKeys.size()));
    }

    private String text() {
        return random.of("a", "b c", "", "1.10", "no", "x,y", "#1", "= :", " a", "a\\b", "a\nb", "a\t\nb\n", "\u20ac");
    }

    private String lines(String key, Object value) {
        StringBuilder lines = new StringBuilder();
        String separator = random.of("=", " = ", ":", "\t", "\t=\t", "=\\\n  ");
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, member) -> lines.append(
                    lines(key.isEmpty() || name.toString().startsWith("[") ? key + name : key + "." + name, member)));
        } else if (!(value instanceof List<?> list)) {
            String text = escape(value);
            lines.append(key + (text.isEmpty() ? "=" : separator) + text + "\n");
        } else if (list.isEmpty() && key.endsWith(".routes")) {
            lines.append(key + "=\n"); // Spring Boot 4.0 cannot bind the empty element of "routes[]=" to a record.
        } else if (list.stream().allMatch(String.class::isInstance) && random.below(2) == 0) {
            String elements = list.stream()
                    .map(element -> escape(element).replace(",", "\\,"))
                    .collect(Collectors.joining(","));
            lines.append(key + "[]" + (elements.isEmpty() ? "=" : separator) + elements + "\n");
        } else {
            for (int i = 0; i < list.size(); i++) {
                lines.append(lines(key + "[" + i + "]", list.get(i)));
            }
        }
        return lines.toString();
    }

    private static String escape(Object text) {
        return text.toString()
                .chars()
                .mapToObj(c -> switch (c) {
                    case '\\', '=', ' ' -> "\\" + (char) c;
                    default -> c < ' ' || c > '~' ? "\\u%04x".formatted(c) : Character.toString(c);
                })
                .collect(Collectors.joining());
    }
}
