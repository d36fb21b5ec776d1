package io.distsync.boot.autoconfigure;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Evaluates {@link ConditionalOnMode}. Uses the same order as Spring Boot's property condition. */
@Order(Ordered.HIGHEST_PRECEDENCE + 40)
final class OnModeCondition extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        SyncMode wanted = metadata.getAnnotations().get(ConditionalOnMode.class).getEnum("value", SyncMode.class);
        SyncMode configured = SyncMode.configured(context.getEnvironment());
        return new ConditionOutcome(
                wanted == configured,
                ConditionMessage.forCondition(ConditionalOnMode.class, wanted).because("sync.mode is " + configured));
    }
}
