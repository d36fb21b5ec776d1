package io.distsync.boot.internal;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.annotation.Order;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Evaluates {@link ConditionalOnFlag}. Uses the same order as Spring Boot's property condition. */
@Order(Ordered.HIGHEST_PRECEDENCE + 40)
final class OnFlagCondition extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Binder binder = Binder.get(context.getEnvironment());
        for (AnnotationAttributes flag : metadata.getMergedRepeatableAnnotationAttributes(
                ConditionalOnFlag.class, ConditionalOnFlag.All.class, false)) {
            String property = flag.getString("value");
            BindResult<Boolean> bound = binder.bind(property, Boolean.class);
            if (!(bound.isBound() ? bound.get() : flag.getBoolean("matchIfMissing"))) {
                return ConditionOutcome.noMatch(ConditionMessage.forCondition(ConditionalOnFlag.class)
                        .because(property + (bound.isBound() ? " is false" : " is not set")));
            }
        }
        return ConditionOutcome.match();
    }
}
