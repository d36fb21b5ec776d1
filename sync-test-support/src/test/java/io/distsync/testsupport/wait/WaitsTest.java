package io.distsync.testsupport.wait;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class WaitsTest {

    /** A use of the class Awaitility, a method that returns a ConditionFactory, or a method named "eventually". */
    private static final Pattern OWN_WAIT = Pattern.compile(
            "org\\.awaitility\\.Awaitility\\b|ConditionFactory \\w+\\(|\\b(?!return\\b)\\w+>? eventually\\(");

    @Test
    void onlyWaitsDefinesHowTestsWait() {
        assertThat(Repository.testSources())
                .filteredOn(source -> OWN_WAIT.matcher(Repository.read(source)).find())
                .extracting(source -> source.getFileName().toString())
                .as("sources with a wait of their own; use Waits.eventually()")
                .containsExactly("Waits.java");
    }
}
