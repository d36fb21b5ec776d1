package io.distsync;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Binds the annotated type to a topic, so the type alone identifies that topic. If the type has a no-argument
 * constructor of any visibility, that constructor creates the initial value.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface SyncTopic {

    /** The topic's name: 1 to 200 characters of {@code A-Z a-z 0-9 . _ - : /}. */
    String value();

    /** Whether concurrent updates of one node may share one revision; see {@link Topic#withConflation()}. */
    boolean conflated() default false;

    /** Whether any thread may run the topic's update functions; see {@link Topic#withFunctionsOnAnyThread()}. */
    boolean functionsOnAnyThread() default false;
}
