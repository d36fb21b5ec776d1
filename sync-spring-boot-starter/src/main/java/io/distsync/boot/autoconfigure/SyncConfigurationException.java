package io.distsync.boot.autoconfigure;

/**
 * A configuration error that fails startup. Spring Boot reports its description and its corrective action instead of a
 * stack trace. A mode or a recipe in another module may throw this exception or a subclass.
 */
public class SyncConfigurationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String action;

    /**
     * Creates an exception. Use {@link #initCause} to add a cause.
     *
     * @param description the problem, which becomes the message
     * @param action the steps that correct the problem
     */
    public SyncConfigurationException(String description, String action) {
        super(description);
        this.action = action;
    }

    /** Returns the action that corrects the error. */
    public String action() {
        return action;
    }
}
