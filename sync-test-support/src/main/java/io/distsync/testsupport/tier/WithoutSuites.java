package io.distsync.testsupport.tier;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Removes inherited {@code @Nested} classes from a test class, so that they run in no tier. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface WithoutSuites {

    /** The inherited classes that do not run. */
    Class<?>[] value();
}
