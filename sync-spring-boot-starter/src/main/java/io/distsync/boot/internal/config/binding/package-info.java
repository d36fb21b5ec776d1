/** Binds, copies and compares instances of the application's {@code @ConfigurationProperties} types. */
@NullMarked
package io.distsync.boot.internal.config.binding;

import org.jspecify.annotations.NullMarked;
