package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.api.Linkage;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;

/** Links the compiled modules against the libraries of the oldest Spring Boot, when {@code .ci/run oldest} runs it. */
@FullBuildTest
class StarterLinkageTest {

    @ParameterizedTest
    @ValueSource(strings = {"sync-core", "sync-recipes", "sync-spring-boot-starter", "sync-test-kit"})
    void everyReferenceResolves(String module) {
        assertThat(Linkage.problemsOf(module)).isEmpty();
    }

    @Test
    void buildTestsTheOldestVersionThatTheReadmeNames() {
        String oldest =
                Repository.read(".ci/run").split("spring-boot.version=", 2)[1].split("\\s", 2)[0];

        assertThat(Repository.read("README.md")).contains("Spring Boot " + oldest + " to ");
        assertThat(SpringBootVersion.getVersion()).startsWith(System.getProperty("spring-boot.version", "4."));
    }
}
