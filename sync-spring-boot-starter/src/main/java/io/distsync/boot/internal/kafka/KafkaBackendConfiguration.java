package io.distsync.boot.internal.kafka;

import io.distsync.Topic;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.AnnotatedTypes;
import io.distsync.boot.internal.redis.DerivedRedisClient;
import io.distsync.boot.internal.redis.RedisClientConfiguration;
import io.distsync.boot.internal.redis.RedisWarmUp;
import io.distsync.time.TimeSource;
import java.time.Duration;
import org.apache.kafka.common.KafkaException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.config.AbstractKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.security.jaas.KafkaJaasLoginModuleInitializer;

/**
 * Configures Kafka mode. The backend stores state in the Redis of the application's connection factory and broadcasts
 * changes through the brokers of the application's Kafka factories.
 */
@Import({RedisClientConfiguration.class, AnnotatedTypes.Registrar.class})
class KafkaBackendConfiguration {

    @Bean
    ListenerRetries syncKafkaListenerRetries(ObjectProvider<KafkaListenerEndpointRegistry> registries) {
        return new ListenerRetries(registries);
    }

    @Bean
    RawRecordFallback syncKafkaRawRecordFallback(
            ObjectProvider<ConsumerFactory<?, ?>> consumers,
            ObjectProvider<AbstractKafkaListenerContainerFactory<?, ?, ?>> containers) {
        return new RawRecordFallback(consumers, containers);
    }

    @Bean
    LatestStatesSection syncLatestStatesSection(KafkaSyncBackend backend) {
        return new LatestStatesSection(backend);
    }

    @Bean
    DerivedKafkaSettings syncKafkaSettings(
            ObjectProvider<KafkaAdmin> admins,
            ObjectProvider<ProducerFactory<?, ?>> producers,
            ObjectProvider<ConsumerFactory<?, ?>> consumers,
            ObjectProvider<KafkaJaasLoginModuleInitializer> logins,
            SyncProperties properties,
            ListableBeanFactory beans) {
        // Spring Kafka installs its JAAS login after all singletons exist, which is too late for the backend's clients.
        logins.forEach(KafkaJaasLoginModuleInitializer::afterSingletonsInstantiated);
        return DerivedKafkaSettings.of(
                admins, producers, consumers, properties.kafka().properties().keySet(), beans);
    }

    @Bean
    DeclaredTopics syncDeclaredTopics(
            ObjectProvider<Topic<?>> topics, AnnotatedTypes types, SyncProperties properties) {
        return DeclaredTopics.of(topics, types, properties.kafka().topics());
    }

    /** Connects in the background, so the application starts even if Redis or Kafka is down. */
    @Bean
    KafkaSyncBackend syncBackend(
            DerivedRedisClient client,
            DerivedKafkaSettings kafka,
            DeclaredTopics topics,
            SyncProperties properties,
            TimeSource time) {
        SyncProperties.Kafka settings = properties.kafka();
        RedisSyncBackend.Builder store = client.backend(properties, time)
                .outboxLimit(settings.outboxLimit().toBytes());
        KafkaSyncBackend.Builder backend = KafkaSyncBackend.builder(store, kafka.admin())
                .producer(kafka.producer())
                .consumer(kafka.consumer())
                .properties(settings.properties())
                .topics(topics.names())
                .createTopics(settings.createTopics())
                .partitions(settings.partitions())
                .waitForBroker(settings.brokerWait())
                .heartbeat(properties.heartbeat())
                .time(time);
        if (settings.replicationFactor() > 0) {
            backend.replicationFactor(settings.replicationFactor());
        }
        Duration retention = settings.retention();
        if (retention != null) {
            backend.retention(retention);
        }
        try {
            return backend.build();
        } catch (KafkaException e) {
            throw KafkaConnectionFailures.rejected(e);
        } catch (IllegalArgumentException e) {
            SyncConfigurationException failure = new SyncConfigurationException(
                    "A declared topic cannot be mapped to a Kafka topic: " + e.getMessage() + ".",
                    "Give the topic a shorter name, or set a shorter sync.prefix.");
            failure.initCause(e);
            throw failure;
        }
    }

    @Bean
    KafkaTopicsCheck syncKafkaTopicsCheck(KafkaSyncBackend backend, SyncProperties properties, TimeSource time) {
        return new KafkaTopicsCheck(backend, properties.kafka().startTimeout(), time);
    }

    @Bean
    RedisWarmUp syncRedisWarmUp(SyncProperties properties, BeanFactory beans) {
        return RedisWarmUp.of(properties, beans);
    }
}
