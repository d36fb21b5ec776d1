package io.distsync.boot.internal.method;

import io.distsync.internal.text.TopicName;

/** Validates the lock or election name of an annotation after placeholder resolution. */
public final class AnnotatedName {

    private AnnotatedName() {}

    /**
     * Validates the name and returns it. An unresolved placeholder is rejected, because all applications would share
     * the literal name.
     *
     * @throws IllegalArgumentException if the name is empty or contains an unresolved placeholder
     */
    public static String require(String name) {
        if (name.contains("${")) {
            throw new IllegalArgumentException("'" + name + "' contains an unresolved placeholder");
        }
        return TopicName.require(name);
    }
}
