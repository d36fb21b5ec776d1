package io.distsync.testsupport.tier;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/** Fails a test whose assumption does not hold, unless it concerns the {@link Machine}. The build adds this extension. */
public final class SkipGuard implements AfterEachCallback, AfterAllCallback {

    @Override
    public void afterEach(ExtensionContext context) {
        failUndeclaredSkip(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        failUndeclaredSkip(context);
    }

    private static void failUndeclaredSkip(ExtensionContext context) {
        if (context.getExecutionException().orElse(null) instanceof TestAbortedException skip
                && !(skip instanceof Machine.LackException)) {
            throw new AssertionError("The test was skipped: " + skip.getMessage()
                    + ". Use @Needs and @Lacks for a case that does not apply to a store, and Machine.assume for"
                    + " something that the machine lacks.");
        }
    }
}
