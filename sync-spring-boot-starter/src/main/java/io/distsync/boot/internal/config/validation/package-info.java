/** Checks a snapshot against the application's properties beans, injected values and annotations. */
@NullMarked
package io.distsync.boot.internal.config.validation;

import org.jspecify.annotations.NullMarked;
