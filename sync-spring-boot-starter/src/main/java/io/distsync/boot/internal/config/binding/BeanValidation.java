package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.KeyRule;
import jakarta.validation.metadata.PropertyDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.validation.ObjectError;
import org.springframework.validation.Validator;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/** Isolates the classes of the optional Bean Validation API. */
final class BeanValidation {

    private final LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean();

    BeanValidation(ApplicationContext context) {
        validator.setApplicationContext(context);
        validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
        validator.afterPropertiesSet();
    }

    Validator of(Class<?> type) {
        return Validator.forType(type, validator::validate);
    }

    /** Returns a handler that checks each bound value against the constraints of its property. It needs no object. */
    BindHandler ofValues(BindHandler parent) {
        return new ValueHandler(parent);
    }

    private final class ValueHandler extends AbstractBindHandler {

        /** The classes whose properties are validated: the root, and those that {@code @Valid} properties lead to. */
        private final Map<ConfigurationPropertyName, Class<?>> owners = new HashMap<>();

        ValueHandler(BindHandler parent) {
            super(parent);
        }

        @Override
        public <T> @Nullable Bindable<T> onStart(
                ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            if (context.getDepth() == 0
                    || property(name).filter(PropertyDescriptor::isCascaded).isPresent()) {
                owners.put(name, target.getType().toClass());
            }
            return super.onStart(name, target, context);
        }

        @Override
        public @Nullable Object onSuccess(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
            // The entries of a map are added to those of the bean, so they are not the whole value.
            if (!(result instanceof Map)) {
                property(name)
                        .filter(property -> ClassUtils.isAssignableValue(property.getElementClass(), result))
                        .ifPresent(property -> validate(name, property.getPropertyName(), result));
            }
            return super.onSuccess(name, target, context, result);
        }

        private void validate(ConfigurationPropertyName name, String property, Object value) {
            List<ObjectError> errors = new ArrayList<>();
            validator
                    .validateValue(Objects.requireNonNull(owners.get(name.getParent())), property, value)
                    .forEach(violation -> errors.add(new ObjectError(name.toString(), violation.getMessage())));
            if (!errors.isEmpty()) {
                throw new BindProblems.Violations(errors);
            }
        }

        private Optional<PropertyDescriptor> property(ConfigurationPropertyName name) {
            return Stream.ofNullable(owners.get(name.getParent()))
                    .flatMap(owner -> validator.getConstraintsForClass(owner).getConstrainedProperties().stream())
                    .filter(property -> KeyRule.name(property.getPropertyName())
                            .equals(name.subName(name.getNumberOfElements() - 1)))
                    .findAny();
        }
    }
}
