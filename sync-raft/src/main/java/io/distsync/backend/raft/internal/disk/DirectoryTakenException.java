package io.distsync.backend.raft.internal.disk;

/** Thrown when a member cannot open its directory, because the directory has another owner. */
public final class DirectoryTakenException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    public enum Owner {
        RUNNING_MEMBER,
        OTHER_CLUSTER,
        OTHER_MEMBER
    }

    private final Owner owner;

    DirectoryTakenException(Owner owner, String message) {
        super(message);
        this.owner = owner;
    }

    public Owner owner() {
        return owner;
    }
}
