package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.RecordedApi;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.testsupport.docs.Repository;
import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Generates the tables of properties and meters that each module has in {@code docs/reference}. */
public final class ReferencePages {

    private ReferencePages() {}

    /** Compares the sections of the module of a mode, which is named after the mode. */
    public static void verifyMode(String mode, Class<?> member) {
        String module = "sync-" + mode;
        Repository.compare(
                "docs/reference/properties.md",
                "properties of " + module,
                properties("sync." + mode, RecordedApi.properties(module)));
        Repository.compare(
                "docs/reference/meters.md",
                "meters of " + module,
                meters(RecordedApi.constants(member, DocumentedMeter.class).toList()));
    }

    static String properties(String heading, List<JsonNode> properties) {
        StringBuilder section =
                new StringBuilder("\n## " + heading + "\n\n| Property | Default | Meaning |\n|---|---|---|\n");
        for (JsonNode property : properties) {
            String value = property.path("defaultValue").asString("");
            String description = property.path("description").asString("");
            assertThat(description).matches("[A-Z].*\\.");
            section.append("| `%s` | %s | %s |\n"
                    .formatted(property.get("name").asString(), value.isEmpty() ? "" : "`" + value + "`", description));
        }
        return section.toString();
    }

    /** Returns the table of the meters. */
    public static String meters(List<DocumentedMeter> meters) {
        StringBuilder table = new StringBuilder("| meter | kind | unit | tags | in Prometheus | meaning |\n");
        table.append("|---|---|---|---|---|---|\n");
        for (DocumentedMeter meter : meters) {
            table.append("| `%s` | %s | %s | %s | `%s` | %s |%n"
                    .formatted(
                            meter.getName(),
                            kind(meter.getType()),
                            meter.getBaseUnit() == null ? "" : meter.getBaseUnit(),
                            Arrays.stream(meter.getKeyNames())
                                    .map(ReferencePages::tag)
                                    .collect(Collectors.joining("; ")),
                            prometheus(meter),
                            meter.description()));
        }
        return table.toString();
    }

    private static String kind(Meter.Type type) {
        return type == Meter.Type.DISTRIBUTION_SUMMARY ? "summary" : type.name().toLowerCase(Locale.ROOT);
    }

    private static String tag(KeyName tag) {
        List<String> possible = ((MeterTag) tag).possible();
        return "`" + tag.asString() + "`"
                + (possible.isEmpty() ? "" : possible.stream().collect(Collectors.joining("`, `", ": `", "`")));
    }

    /** Returns the meter's Prometheus name, or {@code prefix_{a,b}} if it has several series. */
    private static String prometheus(DocumentedMeter meter) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        switch (meter.getType()) {
            case COUNTER -> meter.counter().register(registry);
            case TIMER -> meter.timer().register(registry);
            case DISTRIBUTION_SUMMARY -> meter.summary().register(registry);
            default -> meter.gauge(registry, it -> 0).register(registry);
        }
        List<String> names = registry.scrape()
                .lines()
                .filter(Predicate.not(line -> line.startsWith("#")))
                .map(line -> line.split("[ {]", 2)[0])
                .toList();
        if (names.size() == 1) {
            return names.get(0);
        }
        String first = names.get(0);
        String common = first.substring(0, first.lastIndexOf('_') + 1);
        return names.stream()
                .map(name -> name.substring(common.length()))
                .collect(Collectors.joining(",", common + "{", "}"));
    }
}
