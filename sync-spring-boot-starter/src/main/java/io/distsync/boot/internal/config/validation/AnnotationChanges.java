package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.config.ConfigSnapshot;
import io.distsync.internal.log.LogEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies changes to the attributes that can follow them, and finds the attributes that need a restart. */
public final class AnnotationChanges {

    /* Threads. The monitor guards the preview. Only the watch calls apply(), which owns `failed`. */

    private static final Logger log = LoggerFactory.getLogger(AnnotationChanges.class);

    private final AnnotatedBeans annotated;
    private final List<PlaceholderUse> injected;
    private final DocumentSources sources;
    private final Preview preview;

    /** The attributes whose refresh has failed. Each later change tries again. */
    private final Set<PlaceholderUse> failed = new HashSet<>();

    AnnotationChanges(
            AnnotatedBeans annotated, List<PlaceholderUse> injected, DocumentSources sources, Preview preview) {
        this.annotated = annotated;
        this.injected = injected;
        this.sources = sources;
        this.preview = preview;
    }

    Stream<PlaceholderUse> uses() {
        return Stream.concat(annotated.uses().stream().flatMap(AnnotationUse::placeholders), injected.stream());
    }

    /** Describes the attributes that would keep another value than the snapshot gives them. */
    List<String> restartRequired(ConfigSnapshot snapshot) {
        return describe(outdated(snapshot).stream());
    }

    /** Refreshes the attributes that the installed snapshot has changed, and describes those that keep another value. */
    public List<String> apply(ConfigSnapshot previous, ConfigSnapshot installed) {
        failed.addAll(changed(use -> use.refresher() == null ? Stream.empty() : Stream.of(previous), installed));
        Map<AnnotationCheck<?>, Boolean> refreshed = new HashMap<>();
        failed.removeIf(use -> refreshed.computeIfAbsent(use.refresher(), AnnotationChanges::tryRefresh));
        List<String> kept = describe(Stream.concat(outdated(installed).stream(), failed.stream()));
        if (!kept.isEmpty()) {
            LogEvent.CONFIG_RESTART_REQUIRED
                    .on(log)
                    .log(
                            "Parts of configuration {} take effect only after a restart: {}",
                            installed,
                            String.join("; ", kept));
        }
        return kept;
    }

    private static boolean tryRefresh(AnnotationCheck<?> check) {
        try {
            check.refresh();
            return true;
        } catch (RuntimeException e) {
            // The message may quote a value.
            log.debug(
                    "Could not refresh @{}: {}",
                    check.type().getSimpleName(),
                    e.getClass().getName());
            return false;
        }
    }

    private List<PlaceholderUse> outdated(ConfigSnapshot snapshot) {
        return changed(use -> use.refresher() == null ? annotated.readFrom(use.beanName()) : Stream.empty(), snapshot);
    }

    private synchronized List<PlaceholderUse> changed(
            Function<PlaceholderUse, Stream<ConfigSnapshot>> earlier, ConfigSnapshot snapshot) {
        return new ResolvedTexts(uses().toList(), sources, preview).changed(earlier, snapshot);
    }

    private static List<String> describe(Stream<PlaceholderUse> uses) {
        return uses.map(PlaceholderUse::description).distinct().sorted().toList();
    }
}
