package io.distsync.config;

import io.distsync.internal.message.Text;
import java.util.List;

/**
 * Thrown when properties cannot be parsed, bound or validated. A write that throws it was not applied. The problems
 * appear in logs and health reports, so they must not contain values.
 */
public final class InvalidConfigException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    private final String[] problems;

    /** @param problems at least one description, each of which names a property and the violated rule */
    public InvalidConfigException(List<String> problems) {
        super(Text.printable(String.join("; ", problems)));
        if (problems.isEmpty()) {
            throw new IllegalArgumentException("problems must not be empty");
        }
        this.problems = problems.toArray(String[]::new);
    }

    /** Returns the descriptions of the problems. */
    public List<String> problems() {
        return List.of(problems);
    }

    /** Keeps only the type of a foreign exception, because messages of parsers quote their input. */
    static InvalidConfigException from(RuntimeException failure) {
        return failure instanceof InvalidConfigException invalid
                ? invalid
                : new InvalidConfigException(
                        List.of("binding failed with " + failure.getClass().getName()));
    }
}
