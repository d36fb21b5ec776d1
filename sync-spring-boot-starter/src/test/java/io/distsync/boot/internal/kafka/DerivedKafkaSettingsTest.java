package io.distsync.boot.internal.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.ResolvableType;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;

class DerivedKafkaSettingsTest {

    private static final String ADDRESS = "bootstrap.servers";
    private static final Map<String, Object> WITH_BUNDLE =
            Map.of(ADDRESS, "127.0.0.1:1", "ssl.engine.factory.class", "Factory", SslBundle.class.getName(), "bundle");

    @Test
    void adminClientWithoutSslSettingsTakesTheBundleOfTheProducer() {
        assertThat(adminSettings(Map.of(ADDRESS, "127.0.0.1:1"))).isEqualTo(WITH_BUNDLE);
    }

    @Test
    void bundleOfTheProducerDoesNotReplaceTheKeyStoreOfTheAdminClient() {
        Map<String, Object> own = Map.of(ADDRESS, "127.0.0.1:1", "ssl.keystore.location", "admin.p12");

        assertThat(adminSettings(own)).isEqualTo(own);
    }

    private static Map<String, Object> adminSettings(Map<String, Object> own) {
        var beans = new DefaultListableBeanFactory();
        beans.registerSingleton("admin", new KafkaAdmin(own));
        beans.registerSingleton("producers", new DefaultKafkaProducerFactory<>(WITH_BUNDLE));
        beans.registerSingleton("consumers", new DefaultKafkaConsumerFactory<>(WITH_BUNDLE));
        return DerivedKafkaSettings.of(
                        beans.getBeanProvider(KafkaAdmin.class),
                        beans.getBeanProvider(ResolvableType.forRawClass(ProducerFactory.class)),
                        beans.getBeanProvider(ResolvableType.forRawClass(ConsumerFactory.class)),
                        Set.of(),
                        beans)
                .admin();
    }
}
