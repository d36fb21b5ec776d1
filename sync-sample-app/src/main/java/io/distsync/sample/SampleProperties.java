package io.distsync.sample;

import io.distsync.version.Limits;
import java.time.Duration;
import java.util.UUID;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the sample.
 *
 * @param node the unique name of this node on the page and in responses; random if empty
 * @param host the host name under which browsers reach this node; localhost if empty
 * @param maxStreams the maximum number of concurrent event streams; further requests are rejected
 * @param heartbeat the idle time after which an event stream sends a keep-alive comment
 */
@ConfigurationProperties("sample")
public record SampleProperties(
        @DefaultValue("") String node,
        @DefaultValue("localhost") String host,
        @DefaultValue("100") int maxStreams,
        @DefaultValue("15s") Duration heartbeat) {

    public SampleProperties {
        node = node.isBlank() ? "node-" + UUID.randomUUID().toString().substring(0, 4) : node.strip();
        host = host.isBlank() ? "localhost" : host.strip();
        if (node.length() > Limits.MAX_KEY_LENGTH) {
            throw new IllegalArgumentException(
                    "sample.node must have at most " + Limits.MAX_KEY_LENGTH + " characters, but has " + node.length());
        }
        if (maxStreams < 1 || maxStreams > 10_000) {
            throw new IllegalArgumentException("sample.max-streams must be from 1 to 10000, but is " + maxStreams);
        }
        if (heartbeat.compareTo(Duration.ofMillis(50)) < 0 || heartbeat.compareTo(Duration.ofMinutes(5)) > 0) {
            throw new IllegalArgumentException("sample.heartbeat must be from 50ms to 5m, but is " + heartbeat);
        }
    }
}
