package io.distsync.boot.internal;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Provides the beans of a recipe only if the application uses it, so that a health check or a gauge creates no recipe. A recipe is used
 * as soon as its bean exists, or if the application defines that bean itself.
 */
public record UsedRecipe<T>(BeanFactory beans, Class<T> type) implements ObjectProvider<T> {

    /** Returns whether this context or an ancestor uses the recipe. */
    public boolean isUsed() {
        if (!(beans instanceof ConfigurableListableBeanFactory local)) {
            return true;
        }
        for (String name : local.getBeanNamesForType(type)) {
            if (local.containsSingleton(name) || !isAutoConfigured(name, local)) {
                return true;
            }
        }
        BeanFactory parent = local.getParentBeanFactory();
        return parent != null && new UsedRecipe<>(parent, type).isUsed();
    }

    private static boolean isAutoConfigured(String name, ConfigurableListableBeanFactory beans) {
        Method factory = beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        String owner = factory == null ? "" : factory.getDeclaringClass().getName();
        return owner.startsWith("io.distsync.boot.autoconfigure.") && owner.endsWith("Configuration");
    }

    @Override
    public Stream<T> stream() {
        return isUsed() ? beans.getBeanProvider(type).stream() : Stream.empty();
    }

    @Override
    public @Nullable T getIfUnique() {
        return isUsed() ? beans.getBeanProvider(type).getIfUnique() : null;
    }
}
