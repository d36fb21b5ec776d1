package io.distsync.soak;

import io.distsync.Versioned;
import io.distsync.version.Version;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Verifies that only a write changes the mutable state (rules S2, S35 and S36). All nodes share one instance. Thread-safe. */
final class BasketVerifier {

    private static final int REMEMBERED_VERSIONS = 1_000;

    private final Violations violations;
    private final NavigableMap<Version, String> contents = new TreeMap<>();

    BasketVerifier(Violations violations) {
        this.violations = violations;
    }

    /** Verifies that a basket shows no change that was made outside a successful write. */
    void checkUnspoiled(String receiver, Basket basket) {
        if (basket.isSpoiled()) {
            violations.report(receiver + " received a change that no write has made: " + basket);
        }
    }

    /** Verifies that all receivers of a version see the same fields, and then changes the object. */
    void checkAndSpoil(String receiver, Versioned<Basket> state) {
        checkUnspoiled(receiver, state.value());
        compare(receiver, state.version(), state.value().toString());
        state.value().spoil();
    }

    private synchronized void compare(String receiver, Version version, String content) {
        String earlier = contents.putIfAbsent(version, content);
        if (earlier != null && !earlier.equals(content)) {
            violations.report(receiver + " received " + content + " as " + version + ", which was " + earlier);
        }
        if (contents.size() > REMEMBERED_VERSIONS) {
            contents.pollFirstEntry();
        }
    }

    /** Makes an update whose function changes its argument and then throws. The caller must receive that exception. */
    void abandon(String caller, Consumer<UnaryOperator<Basket>> update) {
        IllegalStateException thrown = new IllegalStateException(caller + " has abandoned an update");
        try {
            update.accept(basket -> {
                checkUnspoiled(caller, basket);
                basket.spoil();
                throw thrown;
            });
            violations.report(caller + " did not receive the exception of its function");
        } catch (IllegalStateException e) {
            if (!e.equals(thrown)) {
                violations.report(caller + " received another exception than that of its function", e);
            }
        }
    }
}
