package io.distsync.lease;

import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The fencing tokens of one holder, each under the name of its source. A store refuses a write with this fence once it has
 * seen a newer token under one of the names. Each {@link FencedHolder} provides its fence. Immutable.
 *
 * @param tokens from 1 to 16 tokens. A name has 1 to 1,024 characters, and all its tokens must come from one source
 */
public record Fence(Map<String, FencingToken> tokens) {

    private static final int MAX_TOKENS = 16;

    public Fence {
        tokens = Collections.unmodifiableMap(new TreeMap<>(tokens));
        if (tokens.isEmpty() || tokens.size() > MAX_TOKENS) {
            throw new IllegalArgumentException(
                    "a fence must have 1 to " + MAX_TOKENS + " tokens, but has " + tokens.size());
        }
        tokens.forEach((name, token) -> {
            Objects.requireNonNull(token, "token");
            if (name.isEmpty() || name.length() > Limits.MAX_KEY_LENGTH) {
                throw new IllegalArgumentException("the name of a fence must have 1 to " + Limits.MAX_KEY_LENGTH
                        + " characters, but has " + name.length());
            }
        });
    }

    /**
     * Returns a fence with one token.
     *
     * @param name the name of the token's source. Tokens of different sources are not comparable, so each needs its own name
     */
    public static Fence of(String name, FencingToken token) {
        return new Fence(Map.of(Objects.requireNonNull(name, "name"), Objects.requireNonNull(token, "token")));
    }

    /**
     * Returns a fence with the tokens of both. It rejects a write if either fence would.
     *
     * @throws IllegalArgumentException if a name has two different tokens, or if the result has more than 16 tokens
     */
    public Fence and(Fence other) {
        Map<String, FencingToken> all = new TreeMap<>(tokens);
        other.tokens.forEach((name, token) -> {
            FencingToken own = all.putIfAbsent(name, token);
            if (own != null && !own.equals(token)) {
                throw new IllegalArgumentException("fence '" + Text.quote(name) + "' must have one token, but has "
                        + own + " and " + token + "; pass only the fence of the current holder");
            }
        });
        return new Fence(all);
    }
}
