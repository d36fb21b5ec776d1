package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.BindProblems;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.LogLevels;
import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.config.ConfigSnapshot;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;

/** The checks that need no beans. Documents must pass them before anything reads their values. */
public record EarlyChecks(DocumentSources sources, Preview preview) {

    /** Returns the problems of the placeholders or, if they have none, of the log levels. */
    public List<String> problems(ConfigSnapshot candidate) {
        return placeholderProblem(candidate)
                .map(List::of)
                .orElseGet(() -> preview.with(sources.preview(candidate), this::logLevelProblems));
    }

    /** Reads the stored values, because a wrapper may resolve placeholders without limits. */
    Optional<String> placeholderProblem(ConfigSnapshot candidate) {
        List<String> keys = sources.keysWithPlaceholders(candidate);
        return keys.isEmpty()
                ? Optional.empty()
                : preview.with(sources.unwrappedPreview(candidate), () -> Placeholders.check(keys, preview::lookUp));
    }

    /** Checks what the preview currently shows. */
    List<String> logLevelProblems() {
        BindProblems recorder = new BindProblems(preview::lookUp);
        try {
            LogLevels.Settings.bind(preview.adapters(), recorder, BindHandler.DEFAULT);
            return List.of();
        } catch (BindException e) {
            return recorder.describe(e);
        }
    }
}
