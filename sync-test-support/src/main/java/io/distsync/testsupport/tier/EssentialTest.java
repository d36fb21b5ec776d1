package io.distsync.testsupport.tier;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A {@link ServerTest} or {@link SlowTest} that {@code mvn verify} runs instead of leaving it to CI. The annotation is
 * for tests of the main job: updating shared state and listening to it.
 *
 * <p>Subclasses inherit the annotation. {@link FullBuildTest} takes precedence over it.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("essential")
public @interface EssentialTest {}
