package io.distsync.registry;

import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state machine of a registration. Each method returns the state after an event. After the first
 * successful write, each write checks the known version, so a registration never overwrites a newer registration.
 *
 * @param status the status that the application sees
 * @param expected the last known version of the entry, which may be absent; {@code null} before the first reply, when a
 *     write replaces any entry
 * @param next the action to take once no write is in flight
 */
record RegistrationState(
        RegistrationStatus status, @Nullable Version expected, Next next) {

    enum Next {
        /** Waits for an event. */
        IDLE,
        WRITE,
        /** Writes after a random delay, because many instances may have lost their entries together. */
        WRITE_AFTER_JITTER,
        /** Retries a failed write after a back-off. */
        WRITE_AFTER_BACKOFF,
        DELETE,
        /** Releases the local resources. */
        END
    }

    static final RegistrationState NEW = new RegistrationState(RegistrationStatus.RETRYING, null, Next.WRITE);

    /** The store applied the write. */
    RegistrationState written(Version version) {
        return isClosed()
                ? new RegistrationState(status, version, Next.DELETE)
                : new RegistrationState(RegistrationStatus.REGISTERED, version, Next.IDLE);
    }

    /** A conflict showed that the entry is absent. */
    RegistrationState foundNoEntry() {
        return isClosed() ? ended() : new RegistrationState(RegistrationStatus.RETRYING, Version.ABSENT, Next.WRITE);
    }

    /** A conflict showed this registration's own entry with an unexpected version. */
    RegistrationState foundOwnEntry(Version version) {
        return new RegistrationState(status, version, isClosed() ? Next.DELETE : Next.WRITE);
    }

    /**
     * A conflict showed the entry of another registration. A newer entry wins. An older entry means that the history
     * was rewound, so this registration replaces it again.
     */
    RegistrationState foundOtherEntry(Version version) {
        if (expected != null && !version.isNewerThan(expected)) {
            return foundOwnEntry(version);
        }
        return replaced();
    }

    /** The entry belongs to a newer registration. */
    RegistrationState replaced() {
        return isClosed() ? ended() : new RegistrationState(RegistrationStatus.REPLACED, expected, Next.END);
    }

    /** The write failed, or its outcome is unknown. */
    RegistrationState writeFailed() {
        return isClosed()
                ? new RegistrationState(status, expected, Next.DELETE)
                : new RegistrationState(RegistrationStatus.RETRYING, expected, Next.WRITE_AFTER_BACKOFF);
    }

    /** The lease expired locally, or the store no longer has it. */
    RegistrationState lost() {
        return status.isFinal()
                ? this
                : new RegistrationState(RegistrationStatus.RETRYING, expected, Next.WRITE_AFTER_JITTER);
    }

    /** The instance changed. A registration that is retrying includes the change in its scheduled write. */
    RegistrationState changed() {
        return status == RegistrationStatus.REGISTERED ? new RegistrationState(status, expected, Next.WRITE) : this;
    }

    /** The delay before a write has elapsed. */
    RegistrationState due() {
        return next == Next.WRITE_AFTER_JITTER || next == Next.WRITE_AFTER_BACKOFF
                ? new RegistrationState(status, expected, Next.WRITE)
                : this;
    }

    /** The application closed the registration. */
    RegistrationState closed() {
        return status.isFinal() ? this : new RegistrationState(RegistrationStatus.CLOSED, expected, Next.DELETE);
    }

    /** No write is left. Any entry that remains in the store expires with its lease. */
    RegistrationState ended() {
        return new RegistrationState(RegistrationStatus.CLOSED, expected, Next.END);
    }

    private boolean isClosed() {
        return status == RegistrationStatus.CLOSED;
    }
}
