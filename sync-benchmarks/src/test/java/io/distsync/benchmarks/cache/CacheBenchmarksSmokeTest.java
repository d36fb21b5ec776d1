package io.distsync.benchmarks.cache;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each benchmark briefly. A benchmark throws if its cache misbehaves. */
@FullBuildTest
class CacheBenchmarksSmokeTest {

    @ParameterizedTest
    @ValueSource(strings = {"hits", "writes", "application", "capacity", "fan-out"})
    void benchmarkPassesItsChecks(String name) {
        assertThatNoException().isThrownBy(() -> CacheBenchmarks.main("--quick", name));
    }
}
