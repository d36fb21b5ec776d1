package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the release compatibility suite of the log in Redis mode. */
@FullBuildTest
class RedisLogReleaseTest extends LogReleaseConformance {

    RedisLogReleaseTest() {
        super(Mode.REDIS);
    }

    /** A time in a finer unit would also keep the expiry, but the other release would never trim the log again. */
    @ParameterizedTest
    @MethodSource("directions")
    void expiryIsMarkedWithItsRevisionAndItsTimeInMillis(Node expirer, Node other) {
        String topic = UUID.randomUUID().toString();
        long before = System.currentTimeMillis();

        Version expiry = expireOn(expirer, other, topic);

        String marks = String.valueOf(((Servers) servers).redis().call("HGET", "kv:{" + topic + "}", "expiries"));
        assertThat(marks).matches(expiry.revision() + ":\\d+ ");
        assertThat(Long.parseLong(marks.substring(marks.indexOf(':') + 1).strip()))
                .isBetween(before, System.currentTimeMillis());
    }
}
