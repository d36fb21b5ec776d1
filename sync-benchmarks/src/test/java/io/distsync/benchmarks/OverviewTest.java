package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class OverviewTest {

    @Test
    void competitorsAreUniqueAndCoverTheComparedPoints() {
        for (Question question : Question.all()) {
            assertThat(question.competitors())
                    .as(question.name())
                    .doesNotHaveDuplicates()
                    .allSatisfy(competitor -> assertThat(competitor.points())
                            .isSorted()
                            .containsAll(question.compared())
                            .containsAll(question.quick()));
            assertThat(question.competitors().stream().map(Competitor::label)).doesNotHaveDuplicates();
        }
        assertThat(Question.all().stream().map(Question::name)).doesNotHaveDuplicates();
    }

    @Test
    void unknownQuestionIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Overview.chosen(List.of("read", "write")))
                .withMessageContaining("threads")
                .withMessageContaining("write");
    }
}
