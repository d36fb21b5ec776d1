package io.distsync.testsupport.prerequisite;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares what the store of a test class and of its nested classes lacks. The build of distsync does not discover the
 * cases that {@linkplain Needs need} one of these prerequisites. Any other build skips them when they begin.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Lacks {

    /** The prerequisites that the store does not have. */
    Prerequisite[] value();
}
