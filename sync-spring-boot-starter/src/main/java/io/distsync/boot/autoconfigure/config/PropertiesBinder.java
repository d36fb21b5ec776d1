package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Validates a candidate snapshot as the application's next start would, and binds new instances of its
 * {@code @ConfigurationProperties} types to it.
 */
final class PropertiesBinder {

    /* Threads. Writers and the watch take turns under `lock`, because Spring Boot's binder changes the adapters. */

    private final ConfigurableApplicationContext context;
    private final DocumentSources sources;
    private final BindRules rules;
    private final List<PropertiesType> all;
    private final List<TypeBinder> binders;
    private final InjectedValues injected;
    private final Preview preview;
    private final EarlyChecks early;
    private final BindProblems recorder;
    private final Lock lock = new ReentrantLock();

    /** The beans that are not plain, and that a {@code LiveProperties} follows. The others only get a dry run. */
    private final Set<String> copied = ConcurrentHashMap.newKeySet();

    /** The problems that the application has had since its start, and that the documents do not cause. */
    private final Set<String> tolerated = ConcurrentHashMap.newKeySet();

    /** @param objects the new objects by bean name */
    record Result(Map<String, Object> objects, List<String> problems) {}

    PropertiesBinder(ConfigurableApplicationContext context, DocumentSources sources) {
        this.context = context;
        this.sources = sources;
        this.rules = new BindRules(context);
        this.all = PropertiesType.findAll(context.getBeanFactory());
        this.injected = new InjectedValues(context.getBeanFactory());
        this.preview = newPreview();
        this.early = new EarlyChecks(sources, preview);
        this.recorder = new BindProblems(preview::lookUp);
        this.binders = all.stream()
                .map(type -> new TypeBinder(type, () -> rules.binder(preview, recorder)))
                .toList();
    }

    private Preview newPreview() {
        return new Preview(context.getEnvironment(), rules.configuredSources());
    }

    /** Returns the types whose keys the store may set. */
    List<PropertiesType> types() {
        return all.stream().filter(type -> !type.isReserved()).toList();
    }

    /** Returns all types, including those whose values can only change through placeholders. */
    List<PropertiesType> allTypes() {
        return all;
    }

    /** Accepts these problems from now on. They belong to beans that the container has not created. */
    void tolerate(List<String> problems) {
        tolerated.addAll(problems);
    }

    /** Stops accepting the problems that an installed result has solved. */
    void installed(Result result) {
        tolerated.retainAll(result.problems());
    }

    /** @throws InvalidConfigException with the problems that are not tolerated */
    Result bind(ConfigSnapshot candidate) {
        Result result = tryBind(candidate);
        List<String> problems = result.problems().stream()
                .filter(problem -> !tolerated.contains(problem))
                .toList();
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return result;
    }

    Result tryBind(ConfigSnapshot candidate) {
        return exclusively(() -> early.placeholderProblem(candidate)
                .map(problem -> new Result(Map.of(), List.of(problem)))
                .orElseGet(() -> preview.with(sources.preview(candidate), () -> bindPreview(candidate))));
    }

    private Result bindPreview(ConfigSnapshot candidate) {
        Map<String, Object> objects = new HashMap<>();
        Set<String> problems = new LinkedHashSet<>(early.logLevelProblems());
        for (TypeBinder binder : binders) {
            PropertiesType type = binder.type();
            recorder.clear();
            if (rules.hasAdvisors()) {
                binder.reset(); // An advisor may have used the binder for other objects.
            }
            try {
                if (copied.contains(type.beanName())) {
                    objects.put(type.beanName(), copy(type, candidate));
                } else if (!type.isReserved()) {
                    check(binder).ifPresent(object -> objects.put(type.beanName(), object));
                }
            } catch (RuntimeException e) {
                problems.addAll(recorder.describe(type.prefix(), e));
            } catch (StackOverflowError e) {
                // Earlier releases have stored keys with any number of levels.
                problems.add(type.prefix() + ": is nested too deeply");
            }
        }
        problems.addAll(injected.problems(preview));
        return new Result(objects, List.copyOf(problems));
    }

    /** Returns a new object if the type is plain. */
    private Optional<Object> check(TypeBinder binder) {
        PropertiesType type = binder.type();
        if (isSelfContained(type)) {
            Bindable<?> target = target(type);
            return Optional.of(binder.bind(target, rules.handler(type, target))).filter(object -> type.plain());
        }
        blank(type).ifPresent(target -> binder.bind(target, new DryRun(rules.dryRunHandler(type))));
        return Optional.empty();
    }

    private static boolean isSelfContained(PropertiesType type) {
        return type.plain() || type.method() == BindMethod.VALUE_OBJECT;
    }

    private static Bindable<?> target(PropertiesType type) {
        return type.bindable(type.method() == BindMethod.JAVA_BEAN ? BeanUtils.instantiateClass(type.type()) : null);
    }

    private Optional<Bindable<?>> blank(PropertiesType type) {
        Class<?> actual = DeclaredBean.typeOf(type.beanName(), context.getBeanFactory())
                .filter(it -> type.type().isAssignableFrom(it) && !Proxy.isProxyClass(it))
                .orElseGet(type::type);
        return Optional.ofNullable(DryRun.blank(actual)).map(type::bindable);
    }

    /**
     * Returns an object for the snapshot, and includes the type in all later results.
     *
     * @throws InvalidConfigException if no further instance of the bean can be created
     */
    Object follow(PropertiesType type, ConfigSnapshot snapshot) {
        Object object = copy(type, snapshot);
        if (!type.plain() || type.isReserved()) {
            copied.add(type.beanName());
        }
        return object;
    }

    /** Uses a preview of its own, because the copy may keep its environment. */
    private Object copy(PropertiesType type, ConfigSnapshot snapshot) {
        Preview own = newPreview();
        BindProblems values = new BindProblems(own::lookUp);
        TypeBinder binder = new TypeBinder(type, () -> rules.binder(own, values));
        try {
            return own.with(
                    sources.preview(snapshot),
                    () -> new BeanCopier(context.getBeanFactory()).copy(type, own, values, instance -> {
                        Bindable<?> target = type.bindable(instance);
                        return binder.bind(target, rules.handler(type, target));
                    }));
        } catch (BeansException e) {
            throw new InvalidConfigException(values.describe(type.prefix(), e));
        }
    }

    /** Returns the keys of a profile's document that a source of higher precedence defines, with that source's name. */
    Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return exclusively(() -> preview.with(
                sources.unwrappedPreview(candidate),
                () -> sources.overridden(candidate.document(profile), preview.adapters())));
    }

    /**
     * Returns the keys of a profile's document that no type, {@code @Value}, placeholder or logger of this node reads. For
     * an inactive profile, these are all keys. The candidate may be invalid.
     */
    List<String> unboundKeys(String profile, ConfigSnapshot candidate) {
        List<String> keys = new ArrayList<>(candidate.document(profile).values().keySet());
        if (!sources.profiles().contains(profile)) {
            return keys;
        }
        return exclusively(() -> {
            if (early.placeholderProblem(candidate).isPresent()) {
                return List.of(); // Binding would exceed the limits.
            }
            keys.removeIf(preview.with(sources.preview(candidate), this::usedNames)::contains);
            if (!keys.isEmpty()) {
                keys.removeIf(overridden(profile, candidate)::containsKey);
            }
            return keys;
        });
    }

    private UsedNames usedNames() {
        UsedNames used = new UsedNames(preview);
        PlaceholdersResolver placeholders = new BindProblems(used);
        Binder binder = rules.binder(preview, placeholders);
        for (PropertiesType type : types()) {
            BindHandler handler = rules.observingHandler(used);
            try {
                if (isSelfContained(type)) {
                    binder.bind(type.prefix(), target(type), handler);
                } else {
                    blank(type)
                            .ifPresentOrElse(
                                    target -> binder.bind(type.prefix(), target, new DryRun(handler)),
                                    () -> used.addAllBelow(KeyRule.name(type.prefix())));
                }
            } catch (RuntimeException | StackOverflowError ignored) {
                // Validation reports the type.
            }
        }
        LogLevels.Settings.bind(preview.adapters(), placeholders, used);
        injected.texts().forEach(used::addPlaceholdersOf);
        preview.localPlaceholders().forEach(used::addPlaceholdersOf);
        return used;
    }

    private <R> R exclusively(Supplier<R> task) {
        lock.lock();
        try {
            return task.get();
        } finally {
            lock.unlock();
        }
    }
}
