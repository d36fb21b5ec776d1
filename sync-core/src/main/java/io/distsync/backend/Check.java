package io.distsync.backend;

import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;

/** A precondition of a commit. */
public sealed interface Check {

    /**
     * Passes if the entry has exactly this version: the same epoch, revision and link. With {@link Version#ABSENT}, the
     * check passes if the entry does not exist.
     */
    record VersionIs(String key, Version version) implements Check {
        public VersionIs {
            Limits.checkKey(key);
        }
    }

    /** Passes if the entry exists, regardless of its version. */
    record Exists(String key) implements Check {
        public Exists {
            Limits.checkKey(key);
        }
    }

    /**
     * Passes if the fencing token is at least as new as the highest token that the topic has recorded under this name.
     * A successful commit records the token, even if the commit has no mutations.
     */
    record Fence(String name, Version token) implements Check {
        public Fence {
            Limits.checkKey(name);
        }

        @Override
        public String toString() {
            return "Fence[name=" + name + ", token=" + TokenFormat.format(token) + "]";
        }
    }

    /** Returns a check that the entry has exactly this version. */
    static Check versionIs(String key, Version version) {
        return new VersionIs(key, version);
    }

    /** Returns a check that the entry does not exist. */
    static Check absent(String key) {
        return new VersionIs(key, Version.ABSENT);
    }

    /** Returns a check that the entry exists. */
    static Check exists(String key) {
        return new Exists(key);
    }

    /** Returns a check that the topic has recorded no newer token under this name. */
    static Check fence(String name, Version token) {
        return new Fence(name, token);
    }
}
