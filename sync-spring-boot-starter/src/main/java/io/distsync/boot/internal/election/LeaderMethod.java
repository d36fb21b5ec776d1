package io.distsync.boot.internal.election;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.internal.method.AnnotatedName;
import io.distsync.boot.internal.method.InterceptedMethod;
import java.lang.reflect.Method;
import java.util.function.UnaryOperator;

/** The resolved attributes of a {@link LeaderOnly} method. */
public record LeaderMethod(InterceptedMethod method, String election, OnBusy otherwise) {

    /** Reads the annotation, and resolves the placeholders in its attributes. */
    public static LeaderMethod of(
            InterceptedMethod described, Method method, LeaderOnly annotation, UnaryOperator<String> placeholders) {
        described.checkReturnType(method, annotation.otherwise(), SyncLeadership.class);
        return new LeaderMethod(
                described, election(described, annotation.name(), placeholders), annotation.otherwise());
    }

    private static String election(InterceptedMethod described, String name, UnaryOperator<String> placeholders) {
        try {
            return AnnotatedName.require(placeholders.apply(name));
        } catch (IllegalArgumentException e) {
            throw described.invalid(
                    "has name = '" + name + "', which is invalid: " + e.getMessage(),
                    "Give the election a name such as importer.");
        }
    }
}
