package io.distsync.boot.internal.load;

import io.distsync.internal.context.NotLoadedException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains a start that has failed because a bean has read a view that could not load. */
final class NotLoadedFailureAnalyzer extends AbstractFailureAnalyzer<NotLoadedException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, NotLoadedException cause) {
        String reader = rootFailure instanceof BeanCreationException failed && failed.getBeanName() != null
                ? "The creation of bean '" + failed.getBeanName() + "'"
                : "The start of the application";
        return new FailureAnalysis(
                reader + " needs shared state, but " + cause.getMessage() + ".",
                "Start the store first, or a majority of the Raft members, unless the description names another cause. For a slow load, raise"
                        + " sync.lifecycle.load-wait. To start without the value, keep the view in a field and read it when you need it.",
                cause);
    }
}
