package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.KeyRule;
import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.config.document.Preview;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.PropertyPlaceholderHelper.PlaceholderResolver;

/** Collects the names that a binding reads, directly or through placeholders. It continues after an invalid value. */
final class UsedNames implements BindHandler, PlaceholderResolver {

    private final Preview preview;
    private final Set<ConfigurationPropertyName> names = new HashSet<>();

    /** The names below which the binder could not look at every key. */
    private final List<ConfigurationPropertyName> unexplored = new ArrayList<>();

    UsedNames(Preview preview) {
        this.preview = preview;
    }

    boolean contains(String key) {
        ConfigurationPropertyName name = KeyRule.name(key);
        return names.contains(name) || unexplored.stream().anyMatch(parent -> parent.isAncestorOf(name));
    }

    void addAllBelow(ConfigurationPropertyName name) {
        unexplored.add(name);
    }

    void addPlaceholdersOf(String text) {
        try {
            Placeholders.LENIENT.replacePlaceholders(text, this);
        } catch (RuntimeException ignored) {
            // Validation reports the value. The names before the failure are recorded.
        }
    }

    @Override
    public @Nullable String resolvePlaceholder(String placeholder) {
        String value = preview.lookUp(placeholder);
        if (value != null) {
            names.add(KeyRule.name(placeholder));
        }
        return value;
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        names.add(name);
        return result;
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) {
        names.add(name);
        Class<?> type = target.getType().toClass();
        if (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type) || type.isArray()) {
            addAllBelow(name);
        }
        return null;
    }

    /** An empty text converts to null for most types, which is neither a success nor a failure. */
    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result) {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null && property.getName().equals(name)) {
            names.add(name);
        }
    }
}
