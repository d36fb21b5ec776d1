package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.Preview;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.PropertySource;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.validation.Validator;

/**
 * Assembles the converters, validators and advisors of an application in the same way as Spring Boot's
 * {@code ConfigurationPropertiesBinder}, which is not public and can only read the real environment.
 */
public final class BindRules {

    private final ConfigurableListableBeanFactory beans;
    private final List<ConversionService> conversions;
    private final List<ConfigurationPropertiesBindHandlerAdvisor> advisors;
    private final @Nullable Validator customValidator;
    private final @Nullable SingletonSupplier<BeanValidation> beanValidation;
    private final List<PropertySource<?>> configuredSources;

    public BindRules(ConfigurableApplicationContext context) {
        this.beans = context.getBeanFactory();
        this.conversions = conversions(beans);
        this.advisors = context.getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
                .orderedStream()
                .toList();
        this.customValidator = context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)
                ? context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class)
                : null;
        this.beanValidation = ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())
                ? SingletonSupplier.of(() -> new BeanValidation(context))
                : null;
        Collection<PropertySourcesPlaceholderConfigurer> configurers = beans.getBeansOfType(
                        PropertySourcesPlaceholderConfigurer.class, false, false)
                .values();
        this.configuredSources = configurers.size() == 1
                ? configurers.iterator().next().getAppliedPropertySources().stream()
                        .toList()
                : List.of();
    }

    /** Returns the sources of the placeholder configurer. Spring Boot ignores them if there are several configurers. */
    public List<PropertySource<?>> configuredSources() {
        return configuredSources;
    }

    public boolean hasAdvisors() {
        return !advisors.isEmpty();
    }

    public Binder binder(Preview preview, PlaceholdersResolver placeholders) {
        return new Binder(preview.adapters(), placeholders, conversions, beans::copyRegisteredEditorsTo, null, null);
    }

    /** Returns the handler with which Spring Boot would bind the target. */
    public BindHandler handler(PropertiesType type, Bindable<?> target) {
        List<Validator> validators = validators(type, target);
        BindHandler handler = unvalidated(type);
        return advise(
                validators.isEmpty()
                        ? handler
                        : new ValidationBindHandler(handler, validators.toArray(Validator[]::new)));
    }

    /** Returns a handler for a {@link DryRun}. It cannot validate whole objects, but only the bound values. */
    public BindHandler dryRunHandler(PropertiesType type) {
        BindHandler handler = unvalidated(type);
        return advise(
                beanValidation != null && type.validated() != null
                        ? beanValidation.obtain().ofValues(handler)
                        : handler);
    }

    /** Returns a handler that observes the binding, and applies no checks. */
    public BindHandler observingHandler(BindHandler observer) {
        return advise(new NestedTypeHandler(observer));
    }

    private static BindHandler unvalidated(PropertiesType type) {
        BindHandler handler = new NestedTypeHandler(new IgnoreTopLevelConverterNotFoundBindHandler());
        if (type.annotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        return type.annotation().ignoreUnknownFields()
                ? handler
                : new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }

    private BindHandler advise(BindHandler handler) {
        BindHandler advised = handler;
        for (ConfigurationPropertiesBindHandlerAdvisor advisor : advisors) {
            advised = advisor.apply(advised);
        }
        return advised;
    }

    private List<Validator> validators(PropertiesType type, Bindable<?> target) {
        List<Validator> validators = new ArrayList<>();
        if (customValidator != null) {
            validators.add(customValidator);
        }
        if (beanValidation != null && type.validated() != null) {
            validators.add(beanValidation.obtain().of(type.type()));
        }
        Supplier<?> existing = target.getValue();
        if (existing != null && existing.get() instanceof Validator self) {
            validators.add(self);
        } else if (Validator.class.isAssignableFrom(type.type())) {
            validators.add(Validator.forType(type.type(), (self, errors) -> ((Validator) self).validate(self, errors)));
        }
        return validators;
    }

    /** Returns the application's {@code conversionService} bean, which replaces all other converters. */
    public static Optional<ConversionService> conversionServiceBean(ConfigurableListableBeanFactory beans) {
        String name = ConfigurableApplicationContext.CONVERSION_SERVICE_BEAN_NAME;
        return beans.containsBean(name) && beans.isTypeMatch(name, ConversionService.class)
                ? Optional.of(beans.getBean(name, ConversionService.class))
                : Optional.empty();
    }

    /** The binder appends Spring Boot's standard converters if the list lacks them. */
    private static List<ConversionService> conversions(ConfigurableListableBeanFactory beans) {
        return conversionServiceBean(beans).map(List::of).orElseGet(() -> {
            FormattingConversionService custom = new TextConversionService();
            DefaultConversionService.addCollectionConverters(custom);
            boolean hasCustom = !ApplicationConversionService.addBeans(
                            custom, beans, ConfigurationPropertiesBinding.VALUE)
                    .isEmpty();
            return Stream.concat(
                            Stream.ofNullable(hasCustom ? custom : null),
                            Stream.ofNullable(beans.getConversionService()))
                    .toList();
        });
    }

    /** Applies the converters for strings to every {@link CharSequence}. */
    private static final class TextConversionService extends FormattingConversionService {

        private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

        @Override
        public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
            return super.canConvert(isText(source) ? STRING : source, target);
        }

        @Override
        public @Nullable Object convert(
                @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
            return value != null && isText(source)
                    ? super.convert(value.toString(), STRING, target)
                    : super.convert(value, source, target);
        }

        private static boolean isText(@Nullable TypeDescriptor source) {
            return source != null && CharSequence.class.isAssignableFrom(source.getType());
        }
    }

    /** Binds a {@code @ConfigurationProperties} class only from its properties, also if it is nested. */
    private static final class NestedTypeHandler extends AbstractBindHandler {

        NestedTypeHandler(BindHandler parent) {
            super(parent);
        }

        @Override
        public <T> Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            return MergedAnnotations.from(target.getType().toClass()).isPresent(ConfigurationProperties.class)
                    ? target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY)
                    : target;
        }
    }
}
