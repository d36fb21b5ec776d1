package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.config.ConfigChange;
import io.distsync.config.InvalidConfigException;
import io.distsync.testsupport.tier.SlowTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;

/** Tests which keys a writer accepts. */
@SlowTest
class ConfigKeysTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    @Test
    void logLevelsAndGroupsAreWritableByDefault() {
        App app = start(application(), IMPORT);

        app.set("logging.level.com.example=debug", "logging.group.shop=com.example");

        assertThat(app.context().getEnvironment().getProperty("logging.group.shop"))
                .isEqualTo("com.example");
        assertThatThrownBy(() -> app.set("logging.config=other.xml")).hasMessageContaining("is reserved");
    }

    @Test
    void forcePassesEveryPrefixThatIsNotReserved() {
        App app = start(application(), IMPORT);

        assertThatThrownBy(() -> app.set("next.size=1")).hasMessageContainingAll("outside the prefixes", "force");
        app.write(app.change("default", "next.size=1").force());

        assertThat(app.context().getEnvironment().getProperty("next.size")).isEqualTo("1");
        assertThatThrownBy(
                        () -> app.write(app.change("default", "server.port=1").force()))
                .hasMessageContaining("is reserved");
    }

    @Test
    void depthOfAKeyIsLimited() {
        App app = start(application(Shops.class), IMPORT);

        app.write(app.change("default").set("shop.extra" + ".a".repeat(62), "1"));

        assertThatThrownBy(() -> app.write(app.change("default")
                        .set("shop.extra" + ".b".repeat(500), "1")
                        .force()))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("at most 64 levels, but has 502");
    }

    @Test
    void numberOfNestedObjectsIsLimited() {
        App app = start(application(Shops.class), IMPORT);
        ConfigChange change = app.change("default");
        IntStream.range(0, 101).forEach(i -> change.set("shop.extra.k" + i + ".a".repeat(50), "1"));

        assertThatThrownBy(() -> app.write(change)).hasMessageContaining("at most 5000");
    }

    @Test
    @DisplayName("G11: a key of a map never replaces another key")
    void similarMapKeysNeedBrackets() {
        App app = start(application(Shops.class), IMPORT);
        app.set("shop.labels.rack-1-12=a");
        app.write(app.change("default", "next.rack-1-12=a").force());

        for (String line : List.of("shop.labels.rack-11-2=b", "next.rack-11-2=b")) {
            assertThatThrownBy(() -> app.write(app.change("default", line).force()))
                    .hasMessageContainingAll("rack-1-12", "rack-11-2", "brackets");
        }
        app.set("shop.labels[rack-11-2]=b", "shop.labels[rack-1-12]=c");

        assertThat(Shops.stored(app).labels()).isEqualTo(Map.of("rack-1-12", "c", "rack-11-2", "b"));
    }

    @Test
    void entryOfAMapHasOneSpelling() {
        App app = start(application(Shops.class), IMPORT);
        app.set("shop.regions.eu-west.path=a", "shop.extra[a.b]=1", "shop.extra.a.b=2");

        assertThatThrownBy(() -> app.set("shop.regions[eu-west].tags=b")).hasMessageContaining("would mix up");
    }

    @Test
    void malformedNameRemovesNothing() {
        App app = start(application(Shops.class), IMPORT);
        app.set("shop.labels.a=1");

        for (String name : List.of(".", "shop.labels.", "shop.labels[]", "shop.labels.-", "shop.labels.\u5317")) {
            assertThat(app.write(app.change("default").remove(name)).document().values())
                    .as(name)
                    .hasSize(1);
        }
    }

    @Test
    void valueMustNotHideOtherKeys() {
        App app = start(application(Shops.class), IMPORT);
        app.set("shop.hosts=a,b", "shop.extra.cache=on", "shop.extra.empty=");

        assertThatThrownBy(() -> app.write(app.change("default").set("shop.hosts[0]", "c")))
                .hasMessageContaining("'shop.hosts' hides");
        assertThatThrownBy(() -> app.set("shop.extra.cache.size=1")).hasMessageContaining("'shop.extra.cache' hides");
        app.set("shop.hosts[0]=c", "shop.extra.empty.size=1");

        assertThat(Shops.stored(app).hosts()).containsExactly("c");
        assertThat(Shops.stored(app).extra()).containsEntry("empty", Map.of("size", "1"));
    }

    @ConfigurationProperties("mail")
    static class Mail {

        private final Map<String, String> entries = new HashMap<>();

        public Map<String, String> getExtraHeaders() {
            return entries;
        }
    }

    @EnableConfigurationProperties(Mail.class)
    static class WithMail {}

    @Test
    void mapBehindAGetterIsRecognized() {
        App app = start(application(WithMail.class), IMPORT);
        app.set("mail.extra-headers.Sender=a");

        assertThat(app.set("mail.extraHeaders.Sender=b").document().values()).hasSize(1);
        assertThatThrownBy(() -> app.set("mail.extra-headers.sender=c")).hasMessageContaining("brackets");
    }
}
