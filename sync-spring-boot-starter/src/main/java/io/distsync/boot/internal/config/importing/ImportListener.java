package io.distsync.boot.internal.config.importing;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.codec.Codec;
import java.util.List;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;

/** Reads the store when the environment is complete, and hands the {@link ConfigImport} to the application context. */
public final class ImportListener implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    public static final String BEAN_NAME = "syncConfigImport";

    /** Runs after all environment post-processors, and before the logging system reads its levels. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableEnvironment environment = event.getEnvironment();
        List<ImportLoader.Marker> markers = environment.getPropertySources().stream()
                .filter(ImportLoader.Marker.class::isInstance)
                .map(ImportLoader.Marker.class::cast)
                .toList();
        if (markers.isEmpty()
                || Boolean.FALSE.equals(Binder.get(environment)
                        .bind("sync.enabled", Boolean.class)
                        .orElse(true))) {
            return;
        }
        if (markers.size() > 1) {
            throw new InvalidSyncPropertyException(
                    "spring.config.import",
                    markers.stream().map(ImportLoader.Marker::location).toList(),
                    "must have only one sync: location");
        }
        ConfigImport imported = new ConfigImport(
                environment,
                new StartupBackend(environment, event.getSpringApplication().getClassLoader()),
                markers.get(0),
                event.getBootstrapContext().getOrElse(Codec.class, null));
        if (!SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
            imported.load(environment);
        }
        event.getBootstrapContext().addCloseListener(closed -> register(imported, closed.getApplicationContext()));
    }

    private static void register(ConfigImport imported, ConfigurableApplicationContext context) {

        // A merged environment would read the original one through the source that Spring Boot has attached.
        ConfigurationPropertySources.attach(context.getEnvironment());
        imported.moveTo(context.getEnvironment());
        context.addApplicationListener(new RelatedContexts(context, imported));
        context.addBeanFactoryPostProcessor(imported::failUnlessReadAgain);
        context.addApplicationListener(GenericApplicationListener.forEventType(
                ApplicationFailedEvent.class, failed -> imported.explain(failed.getException())));
        context.getBeanFactory().registerSingleton(BEAN_NAME, imported);
    }
}
