package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.TopicOwner.Trait;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicOwnerTest {

    private static final TopicOwner OWNER = TopicOwner.declare("owner-test:a:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    @ParameterizedTest
    @ValueSource(strings = {"report", "nightly report: eu", "integration:a b"})
    void ownsTheTopicOfAnyName(String name) {
        Topic<String> topic = Topic.of(OWNER.topicName(name), String.class);

        assertThat(TopicOwner.of(topic.name())).containsSame(OWNER);
    }

    @Test
    void onlyDeclaredTraitsApplyAndOnlyToOwnedTopics() {
        assertThat(Trait.values())
                .filteredOn(trait -> trait.appliesTo("owner-test:a:report"))
                .containsExactly(Trait.UNTRACED, Trait.KEPT_ON_RESET);
        assertThat(Trait.values()).noneMatch(trait -> trait.appliesTo("owner-test:ab"));
    }

    @Test
    void repeatedDeclarationReturnsTheFirst() {
        assertThat(TopicOwner.declare("owner-test:a:", Trait.KEPT_ON_RESET, Trait.UNTRACED))
                .isSameAs(OWNER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"owner-test:", "owner-test:a:", "owner-test:a:b:"})
    void topicCannotHaveTwoOwners(String prefix) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicOwner.declare(prefix, Trait.SHARED_METERS))
                .withMessageContaining("overlaps " + OWNER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "no-colon", "a space:"})
    void invalidPrefixIsRejected(String prefix) {
        assertThatIllegalArgumentException().isThrownBy(() -> TopicOwner.declare(prefix));
    }
}
