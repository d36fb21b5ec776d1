package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.method.AnnotationCheck;
import org.jspecify.annotations.Nullable;

/**
 * An attribute of an annotation that has placeholders.
 *
 * @param description the keys and their place, without any value
 * @param refresher the check that applies a change, or {@code null} if only a restart does
 */
record PlaceholderUse(
        String description,
        String beanName,
        String text,
        @Nullable AnnotationCheck<?> refresher) {}
