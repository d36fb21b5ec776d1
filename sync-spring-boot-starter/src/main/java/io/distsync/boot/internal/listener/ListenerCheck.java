package io.distsync.boot.internal.listener;

import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.boot.internal.injection.TopicFailures;
import io.distsync.boot.internal.method.AnnotationCheck;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;

/** Checks that {@link ListenerScanner} would accept a method at the next start. */
record ListenerCheck(BeanFactory beans) implements AnnotationCheck<SyncListener> {

    @Override
    public Class<SyncListener> type() {
        return SyncListener.class;
    }

    @Override
    public void check(Candidate<SyncListener> candidate) {
        ListenerSignature signature = ListenerSignature.of(candidate.method(), candidate.beanType());
        ListenerAttributes attributes = ListenerAttributes.of(candidate.annotation(), signature, candidate::evaluate);
        String location = signature.toString();
        boolean generated = attributes.id().isEmpty();
        String id = generated ? candidate.beanName() + "." + candidate.method().getName() : attributes.id();
        // A generated id receives a suffix if it is taken.
        if (!candidate.claim("id " + id, List.of(candidate.beanName(), candidate.method())) && !generated) {
            throw ListenerRegistry.duplicate(id, location);
        }
        if (!attributes.errorHandler().isEmpty() && !isErrorHandler(attributes.errorHandler(), candidate)) {
            throw attributes.unknownErrorHandler(location);
        }
        if (candidate.isStarted()) {
            Topic<?> topic =
                    attributes.topicIn(beans.getBean(TopicCatalog.class).copy(), signature);
            if (!candidate.claim("topic " + topic.name(), topic.type())) {
                throw invalid(
                        location,
                        "shares topic '" + topic.name() + "' with a listener of another type.",
                        "Use one type for each topic.");
            }
        } else if (!attributes.topic().isEmpty()) {
            TopicFailures.checkName(attributes.topic(), "@SyncListener method " + location);
        }
    }

    /** The declared type of a bean that does not exist yet may hide the interface. */
    private boolean isErrorHandler(String name, Candidate<?> candidate) {
        return beans.containsBean(name)
                && (!candidate.isStarted() || beans.isTypeMatch(name, SyncListenerErrorHandler.class));
    }

    /** @param method the method signature, including the class name */
    static SyncConfigurationException invalid(String method, String problem, String action) {
        return new SyncConfigurationException("The @SyncListener method " + method + " " + problem, action);
    }
}
