package io.distsync.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the JVMs of the build start if the user's environment selects a collector. */
@ServerTest
@ParameterizedClass
@ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseParallelGC", "-XX:+UseSerialGC"})
class ChildJvmTest {

    private final String selection;

    ChildJvmTest(String selection) {
        this.selection = selection;
    }

    @Test
    void childStarts() throws IOException, InterruptedException {
        assertStartsWith(ChildJvm.shortLived(64));
    }

    @Test
    void mavenStarts() throws IOException, InterruptedException {
        assertStartsWith(List.of("@" + Repository.root().resolve(".mvn/jvm.config")));
    }

    private void assertStartsWith(List<String> options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add("-version");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_TOOL_OPTIONS", selection);
        builder.environment().remove("JDK_JAVA_OPTIONS");
        Process jvm = builder.start();
        String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
        assertThat(jvm.waitFor()).as(output).isZero();
    }
}
