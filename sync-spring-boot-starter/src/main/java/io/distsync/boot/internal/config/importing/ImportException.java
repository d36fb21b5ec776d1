package io.distsync.boot.internal.config.importing;

/** Thrown when the application cannot start with its {@code sync:} import. */
public final class ImportException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String action;

    ImportException(String description, String action, Throwable cause) {
        super(description + ": " + cause.getMessage(), cause);
        this.action = action;
    }

    String action() {
        return action;
    }
}
