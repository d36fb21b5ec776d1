package io.distsync.boot.internal.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;

/**
 * The settings of the application's Kafka clients, including brokers and credentials. The settings are copied from the
 * application's factories without creating a client. Several factories without a primary one must agree on the
 * connection, and contribute the settings that they share.
 */
final class DerivedKafkaSettings {

    /** Finds the settings for brokers and credentials, including the key of Spring Boot's SSL bundle. */
    private static final Pattern CONNECTION = Pattern.compile("\\b(bootstrap|security|sasl|ssl)\\.");

    private static final Pattern SSL = Pattern.compile("\\bssl\\.");

    /** Finds the settings that replace all other SSL settings. */
    private static final Pattern SSL_ENGINE = Pattern.compile("ssl\\.(engine\\.factory|SslBundle)");

    /** The address that Spring Boot gives a client without one. */
    private static final Set<String> DEFAULT_ADDRESS = Set.of("localhost:9092");

    // Not a record, because the generated toString() would expose passwords.

    private final Map<String, Object> admin;
    private final Map<String, Object> producer;
    private final Map<String, Object> consumer;

    private DerivedKafkaSettings(
            Map<String, Object> admin, Map<String, Object> producer, Map<String, Object> consumer) {
        this.admin = completed(admin, producer);
        this.producer = producer;
        this.consumer = consumer;
    }

    /**
     * An application that only sends and receives records needs no working {@link KafkaAdmin}. Unless that has an address of its own, it
     * therefore takes the connection settings that it lacks from the producer.
     */
    private static Map<String, Object> completed(Map<String, Object> admin, Map<String, Object> producer) {
        String address = ProducerConfig.BOOTSTRAP_SERVERS_CONFIG;
        if (!normalized(address, admin).equals(DEFAULT_ADDRESS) && differs(address, List.of(admin, producer))) {
            return admin;
        }
        Map<String, Object> settings = new HashMap<>(admin);
        boolean hasSsl = admin.keySet().stream().anyMatch(SSL.asPredicate());
        producer.forEach((name, value) -> {
            if ((CONNECTION.matcher(name).find() || name.startsWith("config.providers"))
                    && !(hasSsl && SSL_ENGINE.matcher(name).find())) {
                settings.merge(name, value, (own, ofProducer) -> name.equals(address) ? ofProducer : own);
            }
        });
        return Map.copyOf(settings);
    }

    static DerivedKafkaSettings of(
            ObjectProvider<KafkaAdmin> admins,
            ObjectProvider<ProducerFactory<?, ?>> producers,
            ObjectProvider<ConsumerFactory<?, ?>> consumers,
            Set<String> overridden,
            ListableBeanFactory beans) {
        return new DerivedKafkaSettings(
                settings(admins, KafkaAdmin.class, KafkaAdmin::getConfigurationProperties, overridden, beans),
                settings(
                        producers,
                        ProducerFactory.class,
                        ProducerFactory::getConfigurationProperties,
                        overridden,
                        beans),
                settings(
                        consumers,
                        ConsumerFactory.class,
                        ConsumerFactory::getConfigurationProperties,
                        overridden,
                        beans));
    }

    Map<String, Object> admin() {
        return admin;
    }

    Map<String, Object> producer() {
        return producer;
    }

    Map<String, Object> consumer() {
        return consumer;
    }

    private static <F> Map<String, Object> settings(
            ObjectProvider<F> factories,
            Class<?> type,
            Function<F, Map<String, Object>> read,
            Set<String> overridden,
            ListableBeanFactory beans) {
        F primary = factories.getIfUnique();
        List<Map<String, Object>> candidates = new ArrayList<>();
        for (F factory : primary == null ? factories.orderedStream().toList() : List.of(primary)) {
            Map<String, Object> settings = readSettings(factory, read);
            if (settings.isEmpty()) {
                throw KafkaConnectionFailures.settingsUnavailable(type, factory.getClass());
            }
            candidates.add(settings);
        }
        if (candidates.isEmpty()) {
            throw KafkaConnectionFailures.missing(type);
        }
        List<String> conflicts = candidates.stream()
                .flatMap(settings -> settings.keySet().stream())
                .filter(name ->
                        CONNECTION.matcher(name).find() && !overridden.contains(name) && differs(name, candidates))
                .distinct()
                .sorted()
                .toList();
        if (!conflicts.isEmpty()) {
            throw KafkaConnectionFailures.ambiguous(
                    type, List.of(beans.getBeanNamesForType(type, true, false)), conflicts);
        }
        Map<String, Object> shared = new HashMap<>(candidates.get(0));
        shared.keySet().removeIf(name -> differs(name, candidates));
        return Map.copyOf(shared);
    }

    private static boolean differs(String name, List<Map<String, Object>> candidates) {
        return candidates.stream()
                        .map(settings -> normalized(name, settings))
                        .distinct()
                        .count()
                > 1;
    }

    /** Returns a value that is equal for all spellings of a setting. */
    private static Object normalized(String name, Map<String, Object> settings) {
        Object value = settings.getOrDefault(name, name.equals("security.protocol") ? "PLAINTEXT" : Optional.empty());
        if (name.equals(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG) && settings.containsKey(name)) {
            return Set.copyOf((List<?>) ConfigDef.parseType(name, value, ConfigDef.Type.LIST));
        }
        return value instanceof Boolean || value instanceof Number ? value.toString() : value;
    }

    /**
     * Returns an empty map if the factory does not expose its settings. Such a factory either throws or returns an
     * empty map.
     */
    private static <F> Map<String, Object> readSettings(F factory, Function<F, Map<String, Object>> read) {
        try {
            return withoutNullsAndInterceptors(read.apply(factory));
        } catch (UnsupportedOperationException e) {
            return Map.of();
        }
    }

    /** Removes null values, as Kafka does. Also removes interceptors, which expect the application's record types. */
    private static Map<String, Object> withoutNullsAndInterceptors(Map<String, ? extends @Nullable Object> settings) {
        return settings.entrySet().stream()
                .filter(setting -> setting.getValue() != null
                        && !setting.getKey().equals(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG))
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, setting -> Objects.requireNonNull(setting.getValue())));
    }
}
