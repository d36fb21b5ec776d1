package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.config.ConfigSnapshot;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.RandomValuePropertySource;

/** Compares the values that attributes have with different documents. This class is not thread-safe. */
final class ResolvedTexts {

    private static final String RANDOM_PREFIX = RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME + ".";

    private final List<PlaceholderUse> uses;
    private final DocumentSources sources;
    private final Preview preview;
    private final IdentityHashMap<ConfigSnapshot, Map<String, String>> resolved = new IdentityHashMap<>();

    ResolvedTexts(List<PlaceholderUse> uses, DocumentSources sources, Preview preview) {
        this.uses = uses;
        this.sources = sources;
        this.preview = preview;
    }

    /** Returns the attributes that have another value with the snapshot than with one of their earlier snapshots. */
    List<PlaceholderUse> changed(Function<PlaceholderUse, Stream<ConfigSnapshot>> earlier, ConfigSnapshot snapshot) {
        return uses.stream()
                .filter(use -> earlier.apply(use)
                        .anyMatch(before -> !Objects.equals(valueOf(use, before), valueOf(use, snapshot))))
                .toList();
    }

    private @Nullable String valueOf(PlaceholderUse use, ConfigSnapshot snapshot) {
        return resolved.computeIfAbsent(snapshot, it -> preview.with(sources.preview(it), this::resolveAll))
                .get(use.text());
    }

    private Map<String, String> resolveAll() {
        return uses.stream()
                .map(PlaceholderUse::text)
                .distinct()
                .collect(Collectors.toMap(text -> text, this::resolve));
    }

    /** Keeps the name of a random value, which would differ each time. */
    private String resolve(String text) {
        try {
            return Placeholders.LENIENT.replacePlaceholders(
                    text, name -> name.startsWith(RANDOM_PREFIX) ? name : preview.lookUp(name));
        } catch (RuntimeException e) {
            return Placeholders.unreadable(e);
        }
    }
}
