package io.distsync.boot.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;

/** Compares documented meters with registered meters. */
public final class DocumentedMeters {

    private DocumentedMeters() {}

    /** Asserts that the registry contains each of the meters with its documented type, unit, description and tags. */
    public static void assertRegistered(MeterRegistry registry, DocumentedMeter... meters) {
        for (DocumentedMeter meter : meters) {
            assertThat(registry.find(meter.getName()).meters())
                    .as(meter.getName())
                    .isNotEmpty()
                    .allSatisfy(it -> assertMatches(meter.definition(), it.getId()));
        }
    }

    private static void assertMatches(DocumentedMeter.Definition documented, Meter.Id registered) {
        assertThat(registered.getType()).isEqualTo(documented.type());
        assertThat(registered.getBaseUnit()).isEqualTo(documented.unit());
        assertThat(registered.getDescription()).isEqualTo(documented.description());
        assertThat(registered.getTags())
                .extracting(Tag::getKey)
                .containsExactlyInAnyOrderElementsOf(
                        documented.tags().stream().map(MeterTag::key).toList());
    }
}
