package io.distsync.backend.raft;

/** The hash of a member's whole state at a log position, for tests in other packages. */
public record StateHash(long index, String hash) {

    /** Uses reflection, because the member may run a release that has the type of the digest in another package. */
    public static StateHash of(RaftSyncBackend backend) {
        Object digest = call(backend, "digest");
        return new StateHash((Long) call(digest, "index"), (String) call(digest, "hash"));
    }

    private static Object call(Object target, String method) {
        try {
            return target.getClass().getDeclaredMethod(method).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
