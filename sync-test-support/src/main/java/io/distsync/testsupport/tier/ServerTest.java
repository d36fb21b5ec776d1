package io.distsync.testsupport.tier;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test that starts a server, a browser, another JVM, or an application with a class path of its own. CI runs it.
 * {@code mvn verify} runs it only if it is also an {@link EssentialTest}.
 *
 * <p>Subclasses inherit the annotation. Without it, {@link ServerAccess} refuses the server during {@code mvn test}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("server")
public @interface ServerTest {}
