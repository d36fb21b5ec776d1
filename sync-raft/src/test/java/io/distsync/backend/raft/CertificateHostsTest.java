package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateHostsTest {

    private final CertificateHosts hosts =
            new CertificateHosts(List.of("*.app.example", "Node.example", "0:0:0:0:0:0:0:1", "*.0.0.1"));

    @Test
    void wildcardCoversExactlyOneLabel() {
        assertThat(List.of("app-0.app.example", "node.example")).allMatch(hosts::covers);
        assertThat(List.of("app.example", "a.b.app.example", "a.node.example", "node"))
                .noneMatch(hosts::covers);
    }

    @Test
    void ipAddressesMatchByValueOnly() {
        assertThat(hosts.covers("[::1]")).isTrue();
        assertThat(hosts.covers("127.0.0.1")).isFalse();
    }
}
