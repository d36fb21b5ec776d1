package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.BeanCopier;
import io.distsync.boot.internal.config.binding.BeanOrigins;
import io.distsync.boot.internal.config.binding.BindInputs;
import io.distsync.boot.internal.config.binding.BindProblems;
import io.distsync.boot.internal.config.binding.BindRules;
import io.distsync.boot.internal.config.binding.DeclaredBean;
import io.distsync.boot.internal.config.binding.DeepCopy;
import io.distsync.boot.internal.config.binding.DryRun;
import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.binding.SharedStateGuard;
import io.distsync.boot.internal.config.binding.SharedStateGuard.SharedStateException;
import io.distsync.boot.internal.config.binding.TypeBinder;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.KeyRule;
import io.distsync.boot.internal.config.document.LogLevels;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Validates a candidate snapshot as the application's next start would, and binds new instances of its
 * {@code @ConfigurationProperties} types to it.
 */
public final class PropertiesBinder {

    /* Threads. Writers and the watch take turns under `lock`, because Spring Boot's binder changes the adapters. */

    private final ConfigurableApplicationContext context;
    private final DocumentSources sources;
    private final BindRules rules;
    private final List<PropertiesType> all;
    private final List<TypeBinder> binders;
    private final InjectedValues injected;
    private final AnnotationValidator annotations;
    private final AnnotationChanges changes;
    private final Preview preview;
    private final EarlyChecks early;
    private final BindInputs recorder;
    private final BeanOrigins origins;
    private final Lock lock = new ReentrantLock();

    /** The problems that the application has had since its start, and that the documents do not cause. */
    private final Set<String> tolerated = ConcurrentHashMap.newKeySet();

    /**
     * The outcome of binding one snapshot.
     *
     * @param objects the new objects of the plain types, by bean name
     * @param inputs what the binding of each type has read, by bean name
     * @param doubts the values that cannot be validated. Only a writer refuses them.
     */
    public record Result(
            ConfigSnapshot snapshot,
            Map<String, Object> objects,
            Map<String, List<String>> inputs,
            List<String> problems,
            List<String> doubts) {}

    /** A new object, with what its binding has read. */
    public record Instance(ConfigSnapshot snapshot, Object object, List<String> inputs) {}

    public PropertiesBinder(
            ConfigurableApplicationContext context,
            DocumentSources sources,
            BeanOrigins origins,
            AnnotatedBeans annotated) {
        this.origins = origins;
        this.context = context;
        this.sources = sources;
        this.rules = new BindRules(context);
        this.all = PropertiesType.findAll(context.getBeanFactory());
        this.injected = new InjectedValues(context.getBeanFactory());
        this.annotations = new AnnotationValidator(
                context.getBeanFactory(), annotated, sources, newPreview(), injected.placeholders());
        this.changes = new AnnotationChanges(annotated, injected.injectedOnce(), sources, newPreview());
        this.preview = newPreview();
        this.early = new EarlyChecks(sources, preview);
        this.recorder = new BindInputs(preview);
        this.binders = all.stream()
                .map(type -> new TypeBinder(type, () -> rules.binder(preview, recorder)))
                .toList();
    }

    private Preview newPreview() {
        return new Preview(context.getEnvironment(), rules.configuredSources());
    }

    /** Returns the types whose keys the store may set. */
    public List<PropertiesType> types() {
        return all.stream().filter(type -> !type.isReserved()).toList();
    }

    /** Returns all types, including those whose values can only change through placeholders. */
    public List<PropertiesType> allTypes() {
        return all;
    }

    /** Accepts these problems from now on. They belong to beans that the container has not created. */
    public void tolerate(List<String> problems) {
        tolerated.addAll(problems);
    }

    /** Stops accepting the problems that an installed result has solved. */
    public void installed(Result result) {
        tolerated.retainAll(result.problems());
    }

    /**
     * Validates and binds a snapshot.
     *
     * @throws InvalidConfigException with the problems that are not tolerated
     */
    public Result bind(ConfigSnapshot candidate) {
        Result result = tryBind(candidate);
        List<String> problems = result.problems().stream()
                .filter(problem -> !tolerated.contains(problem))
                .toList();
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return result;
    }

    public Result tryBind(ConfigSnapshot candidate) {
        return exclusively(() -> early.placeholderProblem(candidate)
                .map(problem -> new Result(candidate, Map.of(), Map.of(), List.of(problem), List.of()))
                .orElseGet(() -> preview.with(sources.preview(candidate), () -> bindPreview(candidate))));
    }

    private Result bindPreview(ConfigSnapshot candidate) {
        Map<String, Object> objects = new HashMap<>();
        Map<String, List<String>> inputs = new HashMap<>();
        Set<String> problems = new LinkedHashSet<>(early.logLevelProblems());
        for (TypeBinder binder : binders) {
            PropertiesType type = binder.type();
            recorder.clear();
            if (rules.hasAdvisors()) {
                binder.reset(); // An advisor may have used the binder for other objects.
            }
            try {
                if (!type.isReserved()) {
                    check(binder).ifPresent(object -> objects.put(type.beanName(), object));
                    // The kind of check may change, but a dry run always reads the same.
                    inputs.put(type.beanName(), isSelfContained(type) ? recorder.recorded() : dryRunInputs(type));
                }
            } catch (RuntimeException e) {
                problems.addAll(recorder.problems().describe(type.prefix(), e));
            } catch (StackOverflowError e) {
                // Earlier releases have stored keys with any number of levels.
                problems.add(type.prefix() + ": is nested too deeply");
            }
        }
        problems.addAll(injected.problems(preview));
        List<String> doubts = new ArrayList<>();
        annotations
                .problems(candidate)
                .forEach(problem -> (problem.certain() ? problems : doubts).add(problem.description()));
        return new Result(candidate, objects, inputs, List.copyOf(problems), doubts);
    }

    /** Returns a new object if the type is plain. It calls no factory method and no callback. */
    private Optional<Object> check(TypeBinder binder) {
        PropertiesType type = binder.type();
        if (isSelfContained(type)) {
            try {
                return Optional.of(bindGuarded(binder, target(type), recorder)).filter(object -> type.plain());
            } catch (SharedStateException ignored) {
                // A copy of the template has its own defaults.
            }
        }
        Optional<Object> copy = origins.of(type)
                .filter(origin -> type.method() == BindMethod.JAVA_BEAN)
                .map(BeanOrigins.Origin::template)
                .flatMap(DeepCopy::of);
        try {
            if (copy.isPresent()) {
                bindGuarded(binder, type.bindable(copy.get()), recorder);
                return Optional.empty();
            }
        } catch (SharedStateException ignored) {
            // A getter returns a static object.
        }
        blank(type).ifPresent(target -> binder.bind(target, recorder.observe(new DryRun(rules.dryRunHandler(type)))));
        return Optional.empty();
    }

    private List<String> dryRunInputs(PropertiesType type) {
        BindInputs read = new BindInputs(preview);
        BindHandler lenient = rules.observingHandler(new IgnoreErrorsBindHandler());
        blank(type)
                .ifPresent(target ->
                        rules.binder(preview, read).bind(type.prefix(), target, read.observe(new DryRun(lenient))));
        return read.recorded();
    }

    private Object bindGuarded(TypeBinder binder, Bindable<?> target, BindInputs inputs) {
        PropertiesType type = binder.type();
        SharedStateGuard guard = new SharedStateGuard(inputs.observe(rules.handler(type, target)), () -> {
            List<Object> others = new ArrayList<>(original(type).stream().toList());
            if (type.plain() && type.method() == BindMethod.JAVA_BEAN) {
                others.add(BeanUtils.instantiateClass(type.type()));
            }
            return others;
        });
        return guard.run(() -> binder.bind(target, guard));
    }

    /** Returns whether a candidate passes through all code of the type that the next start would run for it. */
    boolean checksCompletely(PropertiesType type) {
        return type.plain()
                || origins.of(type)
                        .filter(origin -> origin.template() != null && !origin.needsContainer())
                        .isPresent();
    }

    /** Returns the application's instance without proxies, if it exists. */
    public Optional<Object> original(PropertiesType type) {
        return origins.of(type).map(BeanOrigins.Origin::bean);
    }

    /** Returns the documents that the application's instance has seen, if it exists. */
    public Optional<ConfigSnapshot> originalSnapshot(PropertiesType type) {
        return origins.of(type).map(BeanOrigins.Origin::snapshot);
    }

    /** Returns the other types that the container has injected into the bean, directly or through further beans. */
    public List<PropertiesType> dependencies(PropertiesType type) {
        Set<String> names = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(type.beanName()));
        while (!pending.isEmpty()) {
            Stream.of(context.getBeanFactory().getDependenciesForBean(pending.remove()))
                    .filter(names::add)
                    .forEach(pending::add);
        }
        names.remove(type.beanName());
        return types().stream()
                .filter(other -> names.contains(other.beanName()))
                .toList();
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

    /** Returns the result's object of the type, or else a {@link #copy}. */
    public Instance instance(PropertiesType type, Result result) {
        Object object = result.objects().get(type.beanName());
        List<String> inputs = result.inputs().get(type.beanName());
        return object == null || inputs == null
                ? copy(type, result.snapshot())
                : new Instance(result.snapshot(), object, inputs);
    }

    /**
     * Creates an instance with the factory method and the callbacks, so the snapshot must be a stored one. It uses a
     * preview of its own, because the copy may keep its environment.
     *
     * @throws InvalidConfigException if the instance cannot be created
     * @throws SharedStateException if binding it would modify the running application
     */
    public Instance copy(PropertiesType type, ConfigSnapshot snapshot) {
        Preview own = newPreview();
        BindInputs inputs = new BindInputs(own);
        TypeBinder binder = new TypeBinder(type, () -> rules.binder(own, inputs));
        try {
            Object object = own.with(
                    sources.preview(snapshot),
                    () -> new BeanCopier(context.getBeanFactory())
                            .copy(type, own, inputs, instance -> bindGuarded(binder, type.bindable(instance), inputs)));
            return new Instance(snapshot, object, inputs.recorded());
        } catch (BeansException e) {
            if (e.getMostSpecificCause() instanceof SharedStateException shared) {
                throw shared;
            }
            throw new InvalidConfigException(inputs.problems().describe(type.prefix(), e));
        }
    }

    /** Returns the keys of a profile's document that a source of higher precedence defines, with that source's name. */
    Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return exclusively(() -> preview.with(
                sources.unwrappedPreview(candidate),
                () -> sources.overridden(candidate.document(profile), preview.adapters())));
    }

    /**
     * Returns the keys of a profile's document that no type, annotation, placeholder or logger of this node reads. For
     * an inactive profile, these are all keys. The candidate may be invalid.
     */
    public List<String> unboundKeys(String profile, ConfigSnapshot candidate) {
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

    public AnnotationChanges changes() {
        return changes;
    }

    /** Describes the annotations that would not follow the candidate, which may be invalid. */
    public List<String> restartRequired(ConfigSnapshot candidate) {
        return exclusively(() -> early.placeholderProblem(candidate)).isPresent()
                ? List.of()
                : changes.restartRequired(candidate);
    }

    /** Returns the names that a source defines as a list or as a single value. */
    public List<String> defined(Collection<String> names, ConfigSnapshot snapshot) {
        return exclusively(() -> preview.with(
                sources.unwrappedPreview(snapshot),
                () -> names.stream()
                        .filter(name ->
                                preview.defines(KeyRule.name(name)) || preview.defines(KeyRule.name(name + "[0]")))
                        .toList()));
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
        changes.uses().map(PlaceholderUse::text).forEach(used::addPlaceholdersOf);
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
