package io.distsync.boot.autoconfigure;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/** Matches if Spring Boot's binder converts {@code sync.mode} to the given mode. Internal to the starter. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(OnModeCondition.class)
public @interface ConditionalOnMode {

    /** The required mode. */
    SyncMode value();
}
