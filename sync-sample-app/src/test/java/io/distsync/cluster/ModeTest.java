package io.distsync.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.docs.Repository;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ModeTest {

    @Test
    void buildAcceptsEveryModeAndOnlyNamesThatTheLauncherKnows() {
        Matcher rule = Pattern.compile("<property>mode</property>\\s*<regex>\\(\\?i\\)(.+)</regex>")
                .matcher(Repository.read("pom.xml"));

        assertThat(rule.find()).isTrue();
        assertThat(Stream.of(rule.group(1).split("\\|")).map(Mode::parse)).containsOnly(Mode.values());
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "postgres", "PostgreSQL"})
    void postgresHasSeveralNames(String name) {
        assertThat(Mode.parse(name)).isEqualTo(Mode.JDBC);
    }

    @Test
    void unknownModeIsRefusedWithTheList() {
        assertThatThrownBy(() -> Mode.parse("etcd"))
                .hasMessageContainingAll("'etcd'", "redis", "kafka", "jdbc", "raft", "local");
    }

    @ParameterizedTest
    @CsvSource({"Windows 11, amd64", "FreeBSD, amd64", "Linux, riscv64"})
    void onlyModesWithoutServersRunOnOtherSystems(String system, String processor) {
        assertThat(Mode.values())
                .filteredOn(mode -> mode.runsOn(system, processor))
                .containsOnly(Mode.RAFT, Mode.LOCAL);
    }

    @ParameterizedTest
    @CsvSource({"Linux, amd64", "Linux, aarch64", "Mac OS X, x86_64", "Mac OS X, aarch64"})
    void everyModeRunsOnLinuxAndMacOs(String system, String processor) {
        assertThat(Mode.values()).allMatch(mode -> mode.runsOn(system, processor));
    }
}
