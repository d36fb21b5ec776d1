package io.distsync.boot.internal.config.importing;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reports an {@link ImportException} with its corrective action. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ImportFailureAnalyzer extends AbstractFailureAnalyzer<ImportException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, ImportException cause) {
        return new FailureAnalysis(cause.getMessage(), cause.action(), cause);
    }
}
