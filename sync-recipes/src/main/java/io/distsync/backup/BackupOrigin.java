package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.internal.message.Text;

/**
 * The application and the store that a backup comes from. An empty name is unknown, as in the files of release 0.2.0.
 *
 * @param application the name of the application
 * @param store a name by which an operator recognizes the store, such as its address and prefix. It must not contain secrets
 */
public record BackupOrigin(String application, String store) {

    /** The origin without names. */
    public static final BackupOrigin UNKNOWN = new BackupOrigin("", "");

    public BackupOrigin {
        requireNonNull(application, "application");
        requireNonNull(store, "store");
    }

    /** Returns whether both applications are known, and differ. */
    boolean isOtherApplicationThan(BackupOrigin other) {
        return differ(application, other.application);
    }

    /** Returns whether both stores are known, and differ. */
    boolean isOtherStoreThan(BackupOrigin other) {
        return differ(store, other.store);
    }

    private static boolean differ(String a, String b) {
        return !a.isEmpty() && !b.isEmpty() && !a.equals(b);
    }

    @Override
    public String toString() {
        return describe("application", application) + " on " + describe("store", store);
    }

    private static String describe(String kind, String name) {
        return name.isEmpty() ? "an unnamed " + kind : kind + " '" + Text.printable(name) + "'";
    }
}
