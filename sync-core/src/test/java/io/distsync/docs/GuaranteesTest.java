package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the rules in docs/reference/guarantees.md with the rule numbers that begin the display names of tests. */
class GuaranteesTest {

    private static final Pattern RULE = Pattern.compile("^\\*\\*([A-Z][0-9]+)\\.\\*\\* ", Pattern.MULTILINE);
    private static final Pattern RULE_OR_HEADING = Pattern.compile("(?=" + RULE + "|^#)", Pattern.MULTILINE);
    private static final Pattern NUMBERED_TEST =
            Pattern.compile("@DisplayName\\(\\s*\"([A-Z][0-9]+(?:, [A-Z][0-9]+)*): ");
    private static final int MAX_WORDS = 80;

    /** The page explains why these rules have no test of their own. */
    private static final List<String> WITHOUT_TEST = List.of("S24", "F15");

    private static final String PAGE = Repository.read("docs/reference/guarantees.md");
    private static final List<String> DOCUMENTED = numbers(RULE, PAGE).toList();
    private static final Set<String> TESTED = Repository.testSources().stream()
            .flatMap(source -> numbers(NUMBERED_TEST, Repository.read(source)))
            .collect(Collectors.toSet());

    @Test
    void everyNumberedTestNamesARule() {
        assertThat(TESTED).isNotEmpty().isSubsetOf(DOCUMENTED);
    }

    @Test
    void everyRuleHasATestUnlessThePageSaysOtherwise() {
        assertThat(DOCUMENTED)
                .doesNotHaveDuplicates()
                .filteredOn(rule -> !TESTED.contains(rule))
                .containsExactlyInAnyOrderElementsOf(WITHOUT_TEST);
    }

    @Test
    void everyRuleIsShort() {
        List<String[]> rules = RULE_OR_HEADING
                .splitAsStream(PAGE)
                .filter(part -> RULE.matcher(part).lookingAt())
                .map(rule -> rule.split("\\s+", 0))
                .toList();

        assertThat(rules).hasSameSizeAs(DOCUMENTED);
        assertThat(rules)
                .filteredOn(words -> words.length > MAX_WORDS)
                .extracting(words -> words[0] + " has " + words.length + " words")
                .as("rules to split, because they have more than %d words", MAX_WORDS)
                .isEmpty();
    }

    private static Stream<String> numbers(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .flatMap(result -> Stream.of(result.group(1).split(", ", 0)));
    }
}
