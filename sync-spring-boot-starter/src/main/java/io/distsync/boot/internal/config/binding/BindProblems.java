package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.PropertyPlaceholderHelper.PlaceholderResolver;
import org.springframework.util.StringUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Describes a failed binding without its values. A conversion error is reduced to the property and the target type. The
 * message of a validator or constructor is kept, with each word masked that is part of a value.
 *
 * <p>The binder passes every value through its placeholder resolver, so this class records the values in that role.
 */
public final class BindProblems implements PlaceholdersResolver {

    public static final String MASK = "******";
    private static final int MAX_PROBLEMS = 20;

    /** Masking shorter text would hide the limits and the articles in a message. */
    private static final int MIN_SECRET_LENGTH = 4;

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]{" + MIN_SECRET_LENGTH + ",}");

    private final PlaceholderResolver source;
    private final List<String> values = new ArrayList<>();

    public BindProblems(PlaceholderResolver source) {
        this.source = source;
    }

    @Override
    public @Nullable Object resolvePlaceholders(@Nullable Object value) {
        Object resolved = value instanceof String text ? Placeholders.LENIENT.replacePlaceholders(text, source) : value;
        values.add(String.valueOf(resolved));
        return resolved;
    }

    /** Forgets the values of the last binding. */
    void clear() {
        values.clear();
    }

    public List<String> describe(BindException failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof BindValidationException invalid) {
            return describe(invalid.getValidationErrors().getAllErrors());
        }
        if (cause instanceof Violations violations) {
            return describe(violations.errors);
        }
        if (cause instanceof UnboundConfigurationPropertiesException unbound) {
            return unbound.getUnboundProperties().stream()
                    .limit(MAX_PROBLEMS)
                    .map(property -> property.getName() + ": is unknown, or follows a gap in a list")
                    .toList();
        }
        if (cause instanceof InvalidConfigException invalid) {
            return invalid.problems();
        }
        if (cause instanceof BeanInstantiationException && cause.getCause() != null) {
            return List.of(describeThrown(failure.getName().toString(), cause.getCause()));
        }
        return List.of(failure.getName() + ": cannot be bound to "
                + failure.getTarget().getType());
    }

    /** Describes a failure to create the bean with this prefix. */
    public List<String> describe(String prefix, RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException unbindable) {
                return describe(unbindable);
            }
            if (cause instanceof InvalidConfigException invalid) {
                return invalid.problems();
            }
        }
        return List.of(describeThrown(prefix, NestedExceptionUtils.getMostSpecificCause(failure)));
    }

    public String describeThrown(String name, Throwable thrown) {
        return name + ": "
                + mask(Objects.requireNonNullElse(
                        thrown.getMessage(), thrown.getClass().getName()));
    }

    private List<String> describe(List<ObjectError> errors) {
        return errors.stream().map(this::describe).sorted().limit(MAX_PROBLEMS).toList();
    }

    private String describe(ObjectError error) {
        String name = error.getObjectName() + (error instanceof FieldError field ? "." + field.getField() : "");
        return name + ": " + mask(Objects.toString(error.getDefaultMessage(), "violates " + error.getCode()));
    }

    private String mask(String message) {
        String masked = message;
        for (String value : values.stream()
                .flatMap(BindProblems::withListElements)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            masked = value.length() < MIN_SECRET_LENGTH ? masked : masked.replace(value, MASK);
        }
        String allValues = String.join(" ", values).toLowerCase(Locale.ROOT);
        return WORD.matcher(masked).replaceAll(word -> occurs(word.group(), allValues) ? MASK : word.group());
    }

    private static Stream<String> withListElements(String value) {
        return Stream.concat(Stream.of(value), Stream.of(StringUtils.tokenizeToStringArray(value, ",")));
    }

    /** A number must match as a whole, so that the value 10000 does not hide the limit 1000. */
    private static boolean occurs(String word, String text) {
        return word.chars().allMatch(Character::isDigit)
                ? Pattern.compile("(?<!\\d)" + word + "(?!\\d)").matcher(text).find()
                : text.contains(word.toLowerCase(Locale.ROOT));
    }

    /** Thrown by a handler when a single value violates the constraints of its property. */
    static final class Violations extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient List<ObjectError> errors;

        Violations(List<ObjectError> errors) {
            this.errors = errors;
        }
    }
}
