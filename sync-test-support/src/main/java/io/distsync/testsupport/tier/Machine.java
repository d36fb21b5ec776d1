package io.distsync.testsupport.tier;

import org.opentest4j.TestAbortedException;

/** Skips a test because of something that the machine lacks, such as a program. {@link SkipGuard} fails other skips. */
public final class Machine {

    private Machine() {}

    /**
     * Skips the test unless the machine has something.
     *
     * @param otherwise what the machine lacks, as a sentence
     */
    public static void assume(boolean present, String otherwise) {
        if (!present) {
            throw lacks(otherwise);
        }
    }

    /** Returns the exception that skips the test. */
    public static TestAbortedException lacks(String reason) {
        return new LackException(reason);
    }

    static final class LackException extends TestAbortedException {

        private LackException(String reason) {
            super(reason);
        }
    }
}
