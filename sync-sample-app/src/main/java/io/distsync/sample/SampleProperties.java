package io.distsync.sample;

import java.util.UUID;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the sample.
 *
 * @param node the unique name of this node on the page, in responses and in the console; random if empty
 * @param host the host name under which browsers reach this node; localhost if empty
 */
@ConfigurationProperties("sample")
public record SampleProperties(
        @DefaultValue("") String node,
        @DefaultValue("localhost") String host) {

    /** The limit of a host name, because the library uses the name as one. */
    private static final int MAX_NODE_LENGTH = 253;

    public SampleProperties {
        node = node.isBlank() ? "node-" + UUID.randomUUID().toString().substring(0, 4) : node.strip();
        host = host.isBlank() ? "localhost" : host.strip();
        if (node.length() > MAX_NODE_LENGTH) {
            throw new IllegalArgumentException(
                    "sample.node must have at most " + MAX_NODE_LENGTH + " characters, but has " + node.length());
        }
    }
}
