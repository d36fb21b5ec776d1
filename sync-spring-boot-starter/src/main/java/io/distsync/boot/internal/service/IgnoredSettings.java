package io.distsync.boot.internal.service;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.StoreOrigin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.BoundConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the {@code sync.*} settings that have no effect. {@link #rules()} lists the settings of the parts that are not in
 * use. Any other setting is unknown if Spring Boot has bound it to no bean.
 */
final class IgnoredSettings {

    static final String NO_MODE = "sync.mode is not set";

    /** The settings that need a library. */
    static final List<Library> LIBRARIES = List.of(
            new Library(
                    "circuit-breaker",
                    "resilience4j-circuitbreaker",
                    "io.github.resilience4j.circuitbreaker.CircuitBreaker"),
            new Library("lock.shedlock", "shedlock-core", "net.javacrumbs.shedlock.core.LockProvider"),
            new Library(
                    "lock.integration",
                    "spring-integration-core",
                    "org.springframework.integration.support.locks.LockRegistry"),
            new Library(
                    "registry.discovery",
                    "spring-cloud-commons",
                    "org.springframework.cloud.client.discovery.DiscoveryClient"),
            new Library(
                    "registry.loadbalancer",
                    "spring-cloud-loadbalancer",
                    "org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier"),
            new Library(
                    "config.refresh-scope config.refresh-jitter config.publish-event",
                    "spring-cloud-context",
                    "org.springframework.cloud.context.environment.EnvironmentChangeEvent"),
            new Library("metrics", "micrometer-core", "io.micrometer.core.instrument.MeterRegistry"),
            new Library("observation", "micrometer-observation", "io.micrometer.observation.ObservationRegistry"),
            new Library("health", "spring-boot-health", "org.springframework.boot.health.contributor.HealthIndicator"));

    /** The settings that the starter reads from the environment, without a properties bean. */
    private static final String UNBOUND = "lock.shedlock.enabled lock.integration.enabled registry.discovery.enabled"
            + " registry.loadbalancer.enabled registry.register registry.id restore.application"
            + " restore.directory restore.replace-bookkeeping redis.connection-factory lock.confirm-reads";

    private static final String BACKEND = "prefix max-payload-size lease";
    private static final String SERVICE =
            "retention max-conflicts shutdown-grace listener json threads circuit-breaker lock.confirm-reads";
    private static final String REGISTRATION = "registry.service registry.host registry.port registry.secure"
            + " registry.weight registry.pool registry.zone registry.metadata registry.health-check";
    private static final String CACHE_MANAGER =
            "cache.enabled cache.defaults cache.caches cache.transaction-aware cache.trusted-packages";

    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("sync");

    /** @param settings names below {@code sync}, separated by spaces */
    record Library(String settings, String artifact, String className) {}

    /** @param settings names below {@code sync}, separated by spaces; each includes its descendants */
    private record Rule(boolean applies, String settings, String reason) {}

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final StoreOrigin origin;
    private final SyncModeProvider mode;
    private final List<String> modeNames;

    IgnoredSettings(ConfigurableApplicationContext context, StoreOrigin origin, SyncModeProvider mode) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.origin = origin;
        this.mode = mode;
        this.modeNames = Stream.concat(
                        new ModeProviders(context.getClassLoader()).names().stream(), ModeProviders.MODULES.stream())
                .toList();
    }

    /** Returns the names of the ignored settings. It returns no values, because they may be secrets. */
    Map<String, List<String>> byReason() {
        Set<String> bound = boundNames();
        List<Rule> rules = rules().filter(Rule::applies).toList();
        Set<String> seen = new HashSet<>();
        Map<String, List<String>> ignored = new LinkedHashMap<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            // Environment variables and system properties that start with "sync" often belong to other programs.
            boolean isOwn = new UnboundElementsSourceFilter().apply(source);
            for (ConfigurationPropertyName name : settingsOf(source)) {
                if (seen.add(uniform(name)) && !isSwitchedOff(source.getConfigurationProperty(name))) {
                    boolean isUnknown = isOwn && !bound.contains(uniform(name)) && !isAmong(name, UNBOUND);
                    rules.stream()
                            .filter(rule -> isAmong(name, rule.settings()))
                            .map(Rule::reason)
                            .findFirst()
                            .or(() -> isUnknown ? Optional.of(whyUnbound(name)) : Optional.empty())
                            .ifPresent(reason -> ignored.computeIfAbsent(reason, key -> new ArrayList<>())
                                    .add(name.toString()));
                }
            }
        }
        return ignored;
    }

    /** Only the configuration of a mode binds its properties, and that configuration yields to the application's beans. */
    private String whyUnbound(ConfigurationPropertyName name) {
        if (isAmong(name, "cache.caches cache.defaults")) {
            return "distsync has no such setting; a cache named a.b has options such as sync.cache.caches.[a.b].time-to-live";
        }
        return origin != StoreOrigin.STARTER && isAmong(name, String.join(" ", modeNames))
                ? ownBean()
                : "distsync has no such setting";
    }

    private String ownBean() {
        return "the application defines its own " + (origin == StoreOrigin.SERVICE_BEAN ? "SyncService" : "SyncBackend")
                + " bean";
    }

    /** Returns whether the starter's backend does not use the setting. */
    private boolean isUnused(String setting) {
        return origin == StoreOrigin.STARTER && !mode.usedSettings().contains(setting);
    }

    private Stream<Rule> rules() {
        boolean isStarter = origin == StoreOrigin.STARTER;
        boolean imports = beans.containsBean("syncConfigImport");
        boolean hasBreaker = !isUnused("circuit-breaker") && beans.containsBean("syncCircuitBreakerGuard");
        boolean hasCacheRedis = Stream.of("sync.cache.redis.url", "sync.cache.redis.connection-factory")
                .anyMatch(context.getEnvironment()::containsProperty);
        boolean isModeSet = ModeProviders.isSet(context.getEnvironment());
        boolean isReplaced = !isStarter && !appliesProperties();
        String otherMode = isModeSet ? "sync.mode is " + mode.name() : NO_MODE;
        String ownBean = ownBean();
        Stream<Rule> modes = modeNames.stream().map(name -> new Rule(isUnused(name), name, otherMode));
        Stream<Rule> parts = Stream.of(
                new Rule(isReplaced, BACKEND + " " + String.join(" ", modeNames), ownBean),
                new Rule(isReplaced && !imports, "mode", ownBean),
                new Rule(isReplaced && !hasBreaker && !hasCacheRedis, "heartbeat", ownBean),
                new Rule(isReplaced && origin == StoreOrigin.SERVICE_BEAN, SERVICE, ownBean),
                new Rule(isUnused("circuit-breaker"), "circuit-breaker", otherMode),
                new Rule(isUnused("heartbeat") && !hasBreaker && !hasCacheRedis, "heartbeat", otherMode),
                new Rule((isUnused("prefix") || (isStarter && !isModeSet)) && !hasCacheRedis, "prefix", otherMode),
                new Rule(
                        !StringUtils.hasText(context.getEnvironment().getProperty("sync.restore.file")),
                        "restore.minimum-epoch restore.lease-wait restore.timeout restore.application"
                                + " restore.replace-bookkeeping",
                        "sync.restore.file is not set"),
                new Rule(
                        propertiesBeans("sync.streams-").isEmpty(),
                        "streams",
                        "the application is not a web application"),
                new Rule(!imports, "config", "spring.config.import has no sync: location"),
                new Rule(
                        propertiesBeans("sync.registry-").isEmpty(),
                        REGISTRATION,
                        "the application does not register itself (sync.registry.register)"),
                new Rule(
                        !usesCacheProperties(),
                        CACHE_MANAGER,
                        "near caches are not the provider of Spring's cache abstraction (@EnableCaching,"
                                + " sync.cache.enabled, spring.cache.type or a CacheManager bean)"));
        return Stream.concat(
                Stream.concat(modes, parts),
                LIBRARIES.stream()
                        .map(library -> new Rule(
                                !ClassUtils.isPresent(library.className(), beans.getBeanClassLoader()),
                                library.settings(),
                                library.artifact() + " is not on the class path")));
    }

    /** Returns whether the application's own backend receives the {@link SyncProperties}. */
    private boolean appliesProperties() {
        List<String> backends = List.of(beans.getBeanNamesForType(SyncBackend.class, true, false));
        return dependentsOf("sync-" + SyncProperties.class.getName()).anyMatch(backends::contains);
    }

    /** Returns whether the starter's cache manager or a bean of the application reads the options of the caches. */
    private boolean usesCacheProperties() {
        return beans.containsBean("syncCacheInterceptorInstaller")
                || dependentsOf("sync.cache-").anyMatch(name -> !name.startsWith("sync"));
    }

    private Stream<String> dependentsOf(String namePrefix) {
        return propertiesBeans(namePrefix).stream()
                .map(beans::getDependentBeans)
                .flatMap(Stream::of);
    }

    /** Spring Boot names a properties bean after its prefix and its class. */
    private List<String> propertiesBeans(String namePrefix) {
        return Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> name.startsWith(namePrefix)
                        && beans.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null)
                .toList();
    }

    private Set<String> boundNames() {
        propertiesBeans("sync").forEach(beans::getBean); // Binds them if they are lazy.
        return context.getBean(BoundConfigurationProperties.class).getAll().keySet().stream()
                .filter(ROOT::isAncestorOf)
                .map(IgnoredSettings::uniform)
                .collect(Collectors.toSet());
    }

    private static List<ConfigurationPropertyName> settingsOf(ConfigurationPropertySource source) {
        return source instanceof IterableConfigurationPropertySource iterable
                ? iterable.stream().filter(ROOT::isAncestorOf).toList()
                : List.of();
    }

    /** An empty value overrides the setting of another file, and an unused part already obeys {@code enabled=false}. */
    private static boolean isSwitchedOff(@Nullable ConfigurationProperty property) {
        if (property == null) {
            return true;
        }
        String value = property.getValue().toString().strip();
        return value.isEmpty()
                || (value.equalsIgnoreCase("false")
                        && isAmong(
                                property.getName(),
                                "cache.enabled circuit-breaker.enabled observation.enabled " + UNBOUND));
    }

    private static boolean isAmong(ConfigurationPropertyName name, String settings) {
        Set<String> ancestors = new HashSet<>();
        for (int size = 2; size <= name.getNumberOfElements(); size++) {
            ancestors.add(uniform(name.chop(size)));
        }
        return Stream.of(settings.split(" ")).anyMatch(setting -> ancestors.contains(uniform(ROOT.append(setting))));
    }

    /**
     * Returns a form that is equal for all spellings, including environment variables. It ends before the index of a
     * list, because a list of another source may override the element.
     */
    private static String uniform(ConfigurationPropertyName name) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < name.getNumberOfElements() && !name.isNumericIndex(i); i++) {
            text.append(name.getElement(i, Form.UNIFORM));
        }
        return text.toString();
    }
}
