package io.distsync.boot.autoconfigure;

/** Thrown when a {@code sync.*} property has an invalid value. */
public final class InvalidSyncPropertyException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    private final String property;

    /**
     * Creates an exception for the given property.
     *
     * @param property the full name of the property
     * @param requirement the violated constraint, such as "must be at least 1"
     */
    public InvalidSyncPropertyException(String property, Object value, String requirement) {
        super(
                property + " " + requirement + ", but is '" + value + "'",
                "Change " + property + ": it " + requirement + ".");
        this.property = property;
    }

    /** Returns the full name of the property. */
    public String property() {
        return property;
    }
}
