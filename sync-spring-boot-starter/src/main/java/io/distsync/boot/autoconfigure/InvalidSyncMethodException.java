package io.distsync.boot.autoconfigure;

import java.lang.annotation.Annotation;

/**
 * Thrown when a method with an annotation such as {@link io.distsync.boot.SyncLocked} is misconfigured or cannot be
 * intercepted.
 */
public final class InvalidSyncMethodException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for the given method.
     *
     * @param method the method signature, including the class name
     */
    public InvalidSyncMethodException(
            Class<? extends Annotation> annotation, String method, String problem, String action) {
        super("The @" + annotation.getSimpleName() + " method " + method + " " + problem, action);
    }
}
