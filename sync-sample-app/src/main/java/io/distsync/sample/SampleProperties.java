package io.distsync.sample;

import io.distsync.version.Limits;
import java.util.UUID;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the sample.
 *
 * @param node the unique name of this node on the page and in responses; random if empty
 * @param host the host name under which browsers reach this node; localhost if empty
 */
@ConfigurationProperties("sample")
public record SampleProperties(
        @DefaultValue("") String node,
        @DefaultValue("localhost") String host) {

    public SampleProperties {
        node = node.isBlank() ? "node-" + UUID.randomUUID().toString().substring(0, 4) : node.strip();
        host = host.isBlank() ? "localhost" : host.strip();
        if (node.length() > Limits.MAX_KEY_LENGTH) {
            throw new IllegalArgumentException(
                    "sample.node must have at most " + Limits.MAX_KEY_LENGTH + " characters, but has " + node.length());
        }
    }
}
