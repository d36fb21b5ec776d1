package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.BoundPropertiesTrackingBindHandler;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.PropertySource;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/**
 * Binds new instances of the application's {@code @ConfigurationProperties} types to a candidate snapshot. It uses the
 * same converters, validators and advisors as Spring Boot's binder, which can only read the real environment.
 */
final class PropertiesBinder {

    /* Threads. Writers and the watch take turns under `lock`, because Spring Boot's binder changes the adapters. */

    private final DocumentSources sources;
    private final List<PropertiesType> types;
    private final List<TypeBinder> binders;
    private final List<ConfigurationPropertiesBindHandlerAdvisor> advisors;
    private final @Nullable Validator customValidator;
    private final @Nullable Validator beanValidator;
    private final Lock lock = new ReentrantLock();
    private List<PropertySource<?>> preview = List.of();

    /** Keeps the parsed names of unchanged sources, such as the environment variables, from one binding to the next. */
    private final Iterable<ConfigurationPropertySource> adapters =
            ConfigurationPropertySources.from(() -> preview.iterator());

    /** The result of {@link #adapters} for the preview. A binder iterates over it several times for each property. */
    private final List<ConfigurationPropertySource> adapted = new ArrayList<>();

    private final BindProblems recorder =
            new BindProblems(new PropertySourcesPlaceholdersResolver(() -> preview.iterator()));

    PropertiesBinder(ConfigurableApplicationContext context, DocumentSources sources) {
        this.sources = sources;
        this.types = PropertiesType.findAll(context.getBeanFactory());
        List<ConversionService> conversions = conversions(context.getBeanFactory());
        Supplier<Binder> factory = () -> new Binder(
                adapted, recorder, conversions, context.getBeanFactory()::copyRegisteredEditorsTo, null, null);
        this.binders = types.stream().map(type -> new TypeBinder(type, factory)).toList();
        this.advisors = context.getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
                .orderedStream()
                .toList();
        this.customValidator = context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)
                ? context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class)
                : null;
        this.beanValidator = types.stream().anyMatch(PropertiesType::validated)
                        && ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())
                ? BeanValidation.validator(context)
                : null;
    }

    List<PropertiesType> types() {
        return types;
    }

    boolean accepts(ConfigSnapshot candidate) {
        try {
            bind(candidate);
            return true;
        } catch (InvalidConfigException e) {
            return false;
        }
    }

    /**
     * Returns one object for each of the {@link #types()}.
     *
     * @throws InvalidConfigException with the problems of all types
     */
    List<Object> bind(ConfigSnapshot candidate) {
        return withPreview(candidate, () -> {
            if (sources.setsLogLevels(candidate)) {
                checkLogLevels();
            }
            return bindPreview();
        });
    }

    /** An unknown level would fail the next startup before any fallback. */
    private void checkLogLevels() {
        recorder.clear();
        try {
            new Binder(adapted, recorder).bind(KeyRule.LOG_LEVELS, Bindable.mapOf(String.class, LogLevel.class));
        } catch (BindException e) {
            throw new InvalidConfigException(recorder.describe(e));
        }
    }

    private List<Object> bindPreview() {
        List<Object> objects = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (TypeBinder binder : binders) {
            recorder.clear();
            if (!advisors.isEmpty()) {
                binder.reset(); // An advisor may have used the binder for other objects.
            }
            try {
                objects.add(binder.bind(handler(binder.type())));
            } catch (BindException e) {
                problems.addAll(recorder.describe(e));
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return List.copyOf(objects);
    }

    /** Returns the keys of a profile's document that a source of higher precedence defines, with that source's name. */
    Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return withPreview(candidate, () -> sources.overridden(candidate.document(profile), adapted));
    }

    /** Returns the keys of a profile's document that nothing binds. For an inactive profile, these are all keys. */
    List<String> unboundKeys(String profile, ConfigSnapshot candidate) {
        Set<ConfigurationPropertyName> bound = new HashSet<>();
        if (sources.profiles().contains(profile)) {
            BindHandler tracker = new IgnoreErrorsBindHandler(
                    new BoundPropertiesTrackingBindHandler(property -> bound.add(property.getName())));
            withPreview(candidate, () -> {
                Binder binder = new Binder(adapted, recorder);
                types.forEach(type -> binder.bind(type.prefix(), type.bindable(), tracker));
                return bound;
            });
        }
        return candidate.document(profile).values().keySet().stream()
                .filter(key -> !bound.contains(KeyRule.name(key)))
                .toList();
    }

    private <R> R withPreview(ConfigSnapshot candidate, Supplier<R> task) {
        lock.lock();
        try {
            preview = sources.preview(candidate);
            adapted.clear();
            adapters.forEach(adapted::add);
            // The override checks each mutable source for new names once, instead of for each lookup.
            ConfigurationPropertyCaching.CacheOverride caching =
                    ConfigurationPropertyCaching.get(adapted).override();
            try (caching) {
                return task.get();
            }
        } finally {
            lock.unlock();
        }
    }

    private BindHandler handler(PropertiesType type) {
        BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
        if (type.annotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        if (!type.annotation().ignoreUnknownFields()) {
            handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
        }
        List<Validator> validators = validators(type);
        if (!validators.isEmpty()) {
            handler = new ValidationBindHandler(handler, validators.toArray(Validator[]::new));
        }
        for (ConfigurationPropertiesBindHandlerAdvisor advisor : advisors) {
            handler = advisor.apply(handler);
        }
        return handler;
    }

    private List<Validator> validators(PropertiesType type) {
        List<Validator> validators = new ArrayList<>();
        if (customValidator != null) {
            validators.add(customValidator);
        }
        if (beanValidator != null && type.validated()) {
            validators.add(Validator.forType(type.type(), beanValidator::validate));
        }
        if (Validator.class.isAssignableFrom(type.type())) {
            validators.add(Validator.forType(type.type(), (self, errors) -> ((Validator) self).validate(self, errors)));
        }
        return validators;
    }

    private static List<ConversionService> conversions(ConfigurableListableBeanFactory beans) {
        String name = ConfigurableApplicationContext.CONVERSION_SERVICE_BEAN_NAME;
        if (beans.containsBean(name) && beans.isTypeMatch(name, ConversionService.class)) {
            return List.of(beans.getBean(name, ConversionService.class));
        }
        ConversionService standard = Objects.requireNonNullElseGet(
                beans.getConversionService(), ApplicationConversionService::getSharedInstance);
        FormattingConversionService custom = new FormattingConversionService();
        return ApplicationConversionService.addBeans(custom, beans, ConfigurationPropertiesBinding.VALUE)
                        .isEmpty()
                ? List.of(standard)
                : List.of(custom, standard);
    }

    /** Isolates the classes of the optional Bean Validation API. */
    private static final class BeanValidation {

        static Validator validator(ApplicationContext context) {
            LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean();
            validator.setApplicationContext(context);
            validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
            validator.afterPropertiesSet();
            return validator;
        }
    }
}
