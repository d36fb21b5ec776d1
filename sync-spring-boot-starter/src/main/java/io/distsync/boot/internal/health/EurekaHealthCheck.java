package io.distsync.boot.internal.health;

import java.lang.reflect.Field;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Makes the health check of Eureka count {@code DEGRADED} as {@code UP}. It would report {@code UNKNOWN}, which takes the node out of service.
 * Eureka is optional, so this class uses reflection.
 */
public record EurekaHealthCheck(ApplicationContext context) implements BeanPostProcessor {

    private static final String HANDLER = "org.springframework.cloud.netflix.eureka.EurekaHealthCheckHandler";

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        return bean.getClass().getName().equals(HANDLER) ? Handlers.countingDegradedAsUp(bean, context) : bean;
    }

    /** Isolates the optional dependency on the health endpoint. */
    private static final class Handlers {

        static Object countingDegradedAsUp(Object handler, ApplicationContext context) {
            Class<?> handlerClass = handler.getClass();
            Field field = ReflectionUtils.findField(handlerClass, null, StatusAggregator.class);
            var constructor = ClassUtils.getConstructorIfAvailable(handlerClass, StatusAggregator.class);
            if (field == null || constructor == null) {
                return handler;
            }
            ReflectionUtils.makeAccessible(field);
            var original = (StatusAggregator) Objects.requireNonNull(ReflectionUtils.getField(field, handler));
            StatusAggregator aggregator = statuses -> original.getAggregateStatus(statuses.stream()
                    .map(status -> status.equals(SyncHealthIndicator.DEGRADED) ? Status.UP : status)
                    .collect(Collectors.toSet()));
            var replacement = (ApplicationContextAware) BeanUtils.instantiateClass(constructor, aggregator);
            replacement.setApplicationContext(context);
            return replacement;
        }
    }

    public static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            hints.reflection()
                    .registerTypeIfPresent(
                            loader,
                            HANDLER,
                            MemberCategory.ACCESS_DECLARED_FIELDS,
                            MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS);
        }
    }
}
