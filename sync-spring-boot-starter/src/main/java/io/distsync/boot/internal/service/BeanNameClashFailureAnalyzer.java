package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionOverrideException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Replaces Spring Boot's advice to enable overriding if one of the two beans belongs to the starter. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BeanNameClashFailureAnalyzer extends AbstractFailureAnalyzer<BeanDefinitionOverrideException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BeanDefinitionOverrideException cause) {
        if (BeanNameCheck.isOfStarter(cause.getBeanDefinition())
                == BeanNameCheck.isOfStarter(cause.getExistingDefinition())) {
            return null;
        }
        SyncConfigurationException clash = BeanNameCheck.clash(cause.getBeanName());
        return new FailureAnalysis(clash.getMessage(), clash.action(), cause);
    }
}
