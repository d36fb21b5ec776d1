package io.distsync.internal.recipe;

import java.util.Objects;
import java.util.stream.Stream;

/** Describes an exception for an operator who may see values. */
public final class FailureText {

    private static final int MAX_CAUSES = 20;

    private FailureText() {}

    /** Returns the class and the message of the exception and of its root cause. A long message does not displace that cause. */
    public static String of(Throwable failure, int maxLength) {
        String root = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .reduce(failure, (outer, cause) -> cause)
                .toString();
        String own = cut(failure.toString(), maxLength);
        if (own.contains(cut(root, maxLength))) {
            return own;
        }
        String cause = ": caused by " + root;
        return cut(cut(own, Math.max(maxLength / 2, maxLength - cause.length())) + cause, maxLength);
    }

    private static String cut(String text, int length) {
        return text.substring(0, text.offsetByCodePoints(0, Math.min(length, text.codePointCount(0, text.length()))));
    }
}
