package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.StoreOrigin;
import io.distsync.boot.internal.config.binding.BeanOrigins;
import io.distsync.boot.internal.config.validation.AnnotatedBeans;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/**
 * Validates the imported documents before the first ordinary bean can read them. A bean factory post-processor would
 * run too early, because the application's converters and validators are beans that need injection.
 */
public final class StartupValidator
        implements InstantiationAwareBeanPostProcessor, BeanFactoryInitializer<ListableBeanFactory> {

    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean creating = new AtomicBoolean();
    private final ConfigImport imported;
    private final AnnotatedBeans annotated;
    private final ConfigurableListableBeanFactory beans;
    private final SingletonSupplier<PropertiesBinder> binder;

    public StartupValidator(
            ConfigurableApplicationContext context,
            ConfigImport imported,
            BeanOrigins origins,
            AnnotatedBeans annotated) {
        this.annotated = annotated;
        this.imported = imported;
        this.beans = context.getBeanFactory();
        this.binder = SingletonSupplier.of(() -> new PropertiesBinder(context, imported.sources(), origins, annotated));
    }

    /** Runs first in a web application, whose server and filters precede {@link #initialize}. */
    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        if (!started.get() && canCreateCollaborators()) {
            validateOnce();
        }
        return null;
    }

    /** A converter or the store may depend on a bean that is being created. The next bean then tries again. */
    private boolean canCreateCollaborators() {
        if (!creating.compareAndSet(false, true)) {
            return false;
        }
        try {
            return canCreateBinder() && canCreateStore();
        } finally {
            creating.set(false);
        }
    }

    private boolean canCreateBinder() {
        try {
            binder.obtain();
            return true;
        } catch (BeanCreationException e) {
            return false;
        }
    }

    /** Any failure but a cycle ends the start, because each attempt may start a server. */
    private boolean canCreateStore() {
        try {
            imported.storeBean(beans);
            return true;
        } catch (BeanCreationException e) {
            if (e.contains(BeanCurrentlyInCreationException.class)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void initialize(ListableBeanFactory factory) {
        validateOnce();
    }

    /** Returns the binder, which accepts the installed snapshot. */
    public PropertiesBinder binder() {
        validateOnce();
        return binder.obtain();
    }

    private void validateOnce() {
        if (!started.get() && started.compareAndSet(false, true)) {
            annotated.scan();
            imported.catchUp(beans, binder.obtain());
            imported.validate(binder.obtain());
            annotated.markValidated();
            if (imported.foundStoreUnreachable()) {
                beans.registerSingleton(StoreOrigin.UNREACHABLE_BEAN, new Object());
            }
        }
    }
}
