package io.distsync.backend.redis.internal.script;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash function for script digests and version links. */
public final class Sha1 {

    private Sha1() {}

    public static byte[] of(byte[] text) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(text);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-1 algorithm", e);
        }
    }
}
