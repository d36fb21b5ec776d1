package io.distsync.backend.kafka;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes, creates and alters Kafka topics. Each call times out after five seconds. */
final class TopicAdmin {

    private static final Logger log = LoggerFactory.getLogger(TopicAdmin.class);

    private static final int CALL_MILLIS = 5_000;

    /** The setting of a broker that {@link #largestRequest} reads. */
    static final String LARGEST_REQUEST = "socket.request.max.bytes";

    private final Admin admin;

    TopicAdmin(Admin admin) {
        this.admin = admin;
    }

    /** Describes the first of these Kafka topics; fails if one of them does not exist. */
    CompletionStage<TopicDescription> describe(List<String> names) {
        return admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(CALL_MILLIS))
                .allTopicNames()
                .toCompletionStage()
                .thenApply(described -> Objects.requireNonNull(described.get(names.get(0))));
    }

    CompletionStage<Void> create(NewTopic topic) {
        return admin.createTopics(List.of(topic), new CreateTopicsOptions().timeoutMs(CALL_MILLIS))
                .all()
                .toCompletionStage();
    }

    /** Returns the effective settings of a Kafka topic, including broker defaults. */
    CompletionStage<Config> settings(String topic) {
        return settings(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    private CompletionStage<Config> settings(ConfigResource resource) {
        return admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().timeoutMs(CALL_MILLIS))
                .all()
                .toCompletionStage()
                .thenApply(configs -> Objects.requireNonNull(configs.get(resource)));
    }

    /** Changes these settings of a Kafka topic and no others. */
    CompletionStage<Void> change(String topic, Map<String, String> settings) {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        return admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes),
                        new AlterConfigsOptions().timeoutMs(CALL_MILLIS))
                .all()
                .toCompletionStage();
    }

    /**
     * Returns the request size limit of the partition leader, which disconnects clients that exceed it. An unreadable
     * limit counts as unlimited.
     */
    CompletionStage<Long> largestRequest(TopicDescription topic) {
        Node leader = topic.partitions().get(0).leader();
        if (leader == null || leader.isEmpty()) {
            return CompletableFuture.completedFuture(Long.MAX_VALUE);
        }
        return settings(new ConfigResource(ConfigResource.Type.BROKER, leader.idString()))
                .thenApply(
                        config -> TopicSettings.number(TopicSettings.values(config), LARGEST_REQUEST, Long.MAX_VALUE))
                .exceptionally(failure -> {
                    log.debug("Failed to read the settings of broker {}", leader, failure);
                    return Long.MAX_VALUE;
                });
    }
}
