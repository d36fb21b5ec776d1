package io.distsync.boot.internal.config.binding;

import io.distsync.boot.internal.config.document.Preview;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Records the names, values and placeholders that a binding reads, except for random values. */
public final class BindInputs implements PlaceholdersResolver {

    private final List<String> inputs = new ArrayList<>();
    private final BindProblems problems;

    public BindInputs(Preview preview) {
        this.problems = new BindProblems(name -> {
            String value = preview.lookUp(name);
            inputs.add(value == null || name.startsWith("random.") ? name : name + "=" + value);
            return value;
        });
    }

    @Override
    public @Nullable Object resolvePlaceholders(@Nullable Object value) {
        inputs.add(String.valueOf(value));
        return problems.resolvePlaceholders(value);
    }

    public BindHandler observe(BindHandler parent) {
        return new TypeBinder.Decorator(parent) {
            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                ConfigurationProperty property = context.getConfigurationProperty();
                if (result != null || (property != null && property.getName().equals(name))) {
                    inputs.add(name.toString());
                    if (name.getNumberOfElements() > 0) {
                        // The key of a map keeps its case.
                        inputs.add(name.getLastElement(ConfigurationPropertyName.Form.ORIGINAL));
                    }
                }
                super.onFinish(name, target, context, result);
            }
        };
    }

    /** Returns a list that is equal for two bindings if they have read the same. */
    public List<String> recorded() {
        return List.copyOf(inputs);
    }

    public BindProblems problems() {
        return problems;
    }

    public void clear() {
        inputs.clear();
        problems.clear();
    }
}
