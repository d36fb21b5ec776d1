package io.distsync.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the parameter of a {@link SyncListener} method that receives the value before the change. The parameter follows the value, and
 * has the type of the topic's values or is an {@code Optional} of it. The node keeps the last value of each entry for such a method.
 *
 * <pre>{@code
 * @SyncListener
 * void changed(String id, @Nullable User user, @Previous @Nullable User previous) { … }
 * }</pre>
 *
 * <p>The parameter is {@code null} or empty if nothing was stored, even if the topic has an initial value, and for each entry of the first
 * contents. After a reset, and with {@link io.distsync.Delivery#LATEST}, it is the last value that the method has received or has skipped
 * because of {@link SyncListener#laterOnly()}.
 *
 * <p>It is also {@code null} or empty if the value is unknown: it could not be decoded, or the change replaced it before a load had read
 * it. A method that takes a {@link io.distsync.MapChange} recognizes this case, because its {@code previous()} version is not absent.
 *
 * @see io.distsync.MapListener#withPrevious
 */
@Documented
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
public @interface Previous {}
