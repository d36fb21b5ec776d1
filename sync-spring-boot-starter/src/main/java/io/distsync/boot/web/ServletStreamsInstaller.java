package io.distsync.boot.web;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Adds {@link ServletStreams} to the handler adapters that ignore a {@code WebMvcConfigurer}, such as that of {@code
 * WebMvcConfigurationSupport}.
 */
final class ServletStreamsInstaller implements BeanPostProcessor, ApplicationListener<ContextRefreshedEvent> {

    private final ObjectProvider<ServletStreams> streams;

    ServletStreamsInstaller(ObjectProvider<ServletStreams> streams) {
        this.streams = streams;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RequestMappingHandlerAdapter adapter) {
            install(adapter);
        }
        return bean;
    }

    /** A post-processor does not see the beans of a child context. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().getParent() != null) {
            event.getApplicationContext()
                    .getBeansOfType(RequestMappingHandlerAdapter.class, false, false)
                    .values()
                    .forEach(this::install);
        }
    }

    /** The last place suffices, because an asynchronous value skips the other handlers. */
    private void install(RequestMappingHandlerAdapter adapter) {
        List<HandlerMethodReturnValueHandler> handlers = adapter.getReturnValueHandlers();
        if (handlers != null && handlers.stream().noneMatch(ServletStreams.class::isInstance)) {
            adapter.setReturnValueHandlers(Stream.concat(handlers.stream(), Stream.of(streams.getObject()))
                    .toList());
        }
    }
}
