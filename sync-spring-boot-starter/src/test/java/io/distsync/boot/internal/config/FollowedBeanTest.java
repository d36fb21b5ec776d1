package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.internal.config.endpoint.ChangeHints;
import io.distsync.boot.internal.config.importing.ConfigImport;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import jakarta.annotation.PostConstruct;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** A {@link LiveProperties} never differs silently from the bean that a start would create. */
@ExtendWith(OutputCaptureExtension.class)
class FollowedBeanTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String NOT_LIVE = "keeps its values until a restart";

    static class Account {

        final Map<String, String> labels = new HashMap<>();
        String secret = "";
        int limit;

        void setSecret(String secret) {
            this.secret = secret;
        }

        void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @ConfigurationProperties("p")
    static class Plain extends Account {}

    static class OfMethod {

        @Bean
        @ConfigurationProperties("p")
        Account account() {
            return new Account();
        }
    }

    record AccountClient(LiveProperties<Account> live) {}

    private static Account live(App app) {
        return app.bean(AccountClient.class).live().get();
    }

    static class Decrypter implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof Account account) {
                account.secret = "decrypted";
            }
            return bean;
        }
    }

    record Customizer(Account account) {

        @PostConstruct
        void customize() {
            account.labels.put("added", "at startup");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Decrypter.class, Customizer.class})
    void modifiedBeanIsKeptWithAWarning(Class<?> modifier, CapturedOutput output) {
        App app = start(application(Plain.class, AccountClient.class, modifier), IMPORT);

        app.set("pool.name=other");
        assertThat(live(app)).isSameAs(app.bean(Account.class));
        assertThat(output).doesNotContain(NOT_LIVE);

        app.set("p.limit=2");
        assertThat(live(app)).isSameAs(app.bean(Account.class));
        assertThat(output).contains(NOT_LIVE);
    }

    @ConfigurationProperties("p")
    static class Owned extends Account {
        X500Principal owner = new X500Principal("CN=default");
    }

    @Test
    void replacedJdkObjectOutsideTheJavaPackagesIsNotLost(CapturedOutput output) {
        App app = start(application(Owned.class, AccountClient.class), IMPORT);
        app.bean(Owned.class).owner = new X500Principal("CN=assigned");

        app.set("p.limit=2");

        assertThat(live(app)).isSameAs(app.bean(Owned.class));
        assertThat(output).contains(NOT_LIVE, "modified its field 'owner'");
    }

    @Test
    void unmodifiedJdkObjectDoesNotPreventAChange() {
        App app = start(application(Owned.class, AccountClient.class), IMPORT);

        app.set("p.limit=2");

        assertThat(live(app).limit).isEqualTo(2);
    }

    @Test
    void changeOfAKeptBeanRequiresARestart() {
        App app = start(application(Plain.class, AccountClient.class, Decrypter.class), IMPORT);
        ChangeHints hints = new ChangeHints(
                BindingPolicy.of(
                        List.of(),
                        app.bean(ConfigImport.class).sources(),
                        app.bean(StartupValidator.class).binder()),
                app.bean(LiveEnvironment.class),
                false);
        ConfigSnapshot before = app.bean(LiveEnvironment.class).initial();
        Set<String> keys = Set.of("p.limit");

        app.set("p.limit=2");

        ConfigDocument next = app.bean(LiveEnvironment.class).status().latest().document("default");
        assertThat(hints.obstacles(before, next, keys, keys, false).restartRequired())
                .singleElement()
                .asString()
                .contains("LiveProperties", "modified its field 'secret'");
    }

    @Test
    void hintNamesTheKeysOfABeanThatNobodyFollows() {
        App app = start(application(Plain.class), IMPORT);
        LiveEnvironment live = app.bean(LiveEnvironment.class);
        BindingPolicy policy = BindingPolicy.of(
                List.of(),
                app.bean(ConfigImport.class).sources(),
                app.bean(StartupValidator.class).binder());
        Set<String> keys = Set.of("p.limit", "pool.name");

        ConfigDocument next = app.set("p.limit=2", "pool.name=new").document();

        assertThat(new ChangeHints(policy, live, false)
                        .obstacles(live.initial(), next, keys, keys, false)
                        .restartRequired())
                .singleElement()
                .asString()
                .startsWith("p.limit: @ConfigurationProperties");
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, OfMethod.class})
    void randomValueLastsUntilAKeyOfTheTypeChanges(Class<?> source, CapturedOutput output) {
        App app = start(application(source, AccountClient.class), IMPORT, "--p.secret=${random.uuid}");

        app.set("pool.name=other");
        assertThat(live(app)).isSameAs(app.bean(Account.class));

        app.set("p.limit=${pool.max-connections:2}");
        Account changed = live(app);
        app.set("pool.name=third");
        assertThat(live(app)).isSameAs(changed).extracting("limit").isEqualTo(2);

        app.set("pool.max-connections=3");
        assertThat(live(app).limit).isEqualTo(3);
        assertThat(output).doesNotContain(NOT_LIVE);
    }

    @Lazy
    record LateClient(LiveProperties<Account> live) {}

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, OfMethod.class})
    void injectionAfterAChangeSeesIt(Class<?> source) {
        App app = start(application(source, LateClient.class), IMPORT);

        app.set("p.limit=2");

        assertThat(app.bean(LateClient.class).live().get().limit).isEqualTo(2);
    }

    static class Derived {

        @Bean
        @ConfigurationProperties("p")
        Account account(Pool pool) {
            Account account = new Account();
            account.limit = pool.maxConnections();
            return account;
        }
    }

    @ConfigurationProperties("p")
    static class Injected extends Account {

        @Autowired
        Pool pool;
    }

    @ParameterizedTest
    @ValueSource(classes = {Derived.class, Injected.class})
    void changeOfADependencyIsReported(Class<?> source, CapturedOutput output) {
        App app = start(application(source, AccountClient.class), IMPORT, "--sync.config.prefixes=p,pool");

        app.set("p.secret=new");
        assertThat(live(app).secret).isEqualTo("new");
        assertThat(output).doesNotContain(NOT_LIVE);

        app.set("pool.max-connections=2");
        assertThat(output).contains(NOT_LIVE, "depends on the properties 'pool'");
    }
}
