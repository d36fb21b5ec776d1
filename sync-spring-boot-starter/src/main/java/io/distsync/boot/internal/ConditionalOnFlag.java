package io.distsync.boot.internal;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Matches if Spring Boot's binder converts a property to {@code true}. The binder also accepts {@code yes}, {@code on}
 * and {@code 1}, ignores surrounding whitespace, and treats an empty value as unset. An invalid value fails startup
 * with the binder's failure analysis.
 *
 * <p>{@code @ConditionalOnBooleanProperty} compares the text with {@code true} instead, so its result can contradict
 * the bound value.
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(ConditionalOnFlag.All.class)
@Conditional(OnFlagCondition.class)
public @interface ConditionalOnFlag {

    /** The name of the property in its canonical form, such as {@code sync.circuit-breaker.enabled}. */
    String value();

    /** Whether the condition matches if the property is not set. */
    boolean matchIfMissing() default false;

    /** Container for repeated {@link ConditionalOnFlag} annotations. All of them must match. */
    @Documented
    @Target({ElementType.TYPE, ElementType.METHOD})
    @Retention(RetentionPolicy.RUNTIME)
    @Conditional(OnFlagCondition.class)
    @interface All {

        /** The flags. */
        ConditionalOnFlag[] value();
    }
}
